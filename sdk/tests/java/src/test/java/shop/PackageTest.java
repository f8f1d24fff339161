package shop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import kdrill.Kdrill;
import kdrill.KdrillException;
import kdrill.KdrillTest;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Tests the package itself. */
@KdrillTest
class PackageTest {
    private static final PrintStream ERR = System.err;
    private static final ByteArrayOutputStream PRINTED = new ByteArrayOutputStream();

    @BeforeAll
    static void capture() {
        System.setErr(new PrintStream(PRINTED, true, UTF_8));
    }

    @Test
    void anExceptionHasTheReason(Kdrill kafka) {
        assertContains("0 brokers", assertThrows(KdrillException.class, () -> Kdrill.start("--brokers=0")).getMessage());
        assertContains("no node \"b\\\"<ö\"", assertThrows(KdrillException.class, () -> kafka.kill("b\"<ö")).getMessage());
    }

    @Test
    void anOwnClusterEnds() {
        Kdrill kafka = Kdrill.start("--brokers=1", "--schemas=false");
        try (kafka) {
            assertEquals("", kafka.getSchemaRegistryAddress());
            kafka.createTopic("a", 2, 1, Map.of("cleanup.policy", "compact"));
            kafka.deleteTopic("a");
        }
        assertContains("has ended", assertThrows(KdrillException.class, kafka::heal).getMessage());
    }

    /** An aborted test has an exception like a failed one, but does not fail the build. */
    @Test
    void endsWithAnException(Kdrill kafka) {
        assertEquals(List.of("broker-1", "registry-1"), kafka.pause("broker-1", "registry-1"));
        abort();
    }

    @Test
    void countsHits(Kdrill kafka) throws Exception {
        kafka.createTopic("orders");
        kafka.fail("produce", "--error=NOT_ENOUGH_REPLICAS", "--times=2");
        Map<String, Object> settings = Map.of("bootstrap.servers", kafka.getBootstrapServers());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", "o-1")).get();
        }
        assertEquals(List.of(2), kafka.hits());
    }

    /** Only the next test runs this class. */
    @KdrillTest(flags = "--brokers=1", scope = KdrillTest.Scope.CLASS)
    static class Misspelt {
        @Test
        void hitsNothing(Kdrill kafka) {
            kafka.fail("produce", "--topic=order", "--error=NOT_ENOUGH_REPLICAS");
            assertEquals(List.of(0), kafka.hits());
        }
    }

    @Test
    void aFaultWithoutAHitFailsItsTest() {
        var failed = EngineTestKit.engine("junit-jupiter").selectors(selectClass(Misspelt.class)).execute().testEvents().failed();
        assertEquals(1, failed.count());
        assertContains("hit no request", failed.list().toString());

        Kdrill kafka = Kdrill.start("--brokers=1", "--schemas=false");
        kafka.fail("end-txn", "--silent");
        assertContains("hit no request", assertThrows(KdrillException.class, kafka::close).getMessage());
    }

    @AfterAll
    static void theFaultsWereReportedAndHealed(Kdrill kafka) {
        System.setErr(ERR);
        assertContains("registry-1 paused", PRINTED.toString(UTF_8));
        kafka.waitUntilHealthy(Duration.ofMinutes(2));
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }
}
