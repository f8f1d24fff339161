package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import kdrill.Kdrill;
import kdrill.KdrillTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** A test with Spring Boot. The annotation KdrillTest sets the address of the cluster. */
@SpringBootTest(classes = PaymentsTest.Shop.class, properties = "spring.kafka.consumer.auto-offset-reset=earliest")
@KdrillTest(topics = "payments")
class PaymentsTest {
    /** The application under test. */
    @SpringBootApplication
    static class Shop {
        final BlockingQueue<String> paid = new LinkedBlockingQueue<>();

        @KafkaListener(topics = "payments", groupId = "shop")
        void onPayment(String id) {
            paid.add(id);
        }
    }

    @Autowired Shop shop;
    @Autowired KafkaTemplate<String, String> template;

    @Test
    void aPaymentSurvivesItsLeader(Kdrill kafka) throws Exception {
        kafka.kill("leader:payments/0");
        template.send("payments", "p-1");
        assertEquals("p-1", shop.paid.poll(2, TimeUnit.MINUTES));
    }
}
