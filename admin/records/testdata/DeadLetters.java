// Prints dead-letters.jsonl. The error handlers of spring-kafka 4.0.0, connect-runtime 3.9.1, kafka-streams 4.2.0 and
// smallrye-reactive-messaging-kafka 4.28.0 (Quarkus) create the records. Run it with these on the class path.
import io.smallrye.mutiny.operators.multi.processors.UnicastProcessor;
import io.smallrye.reactive.messaging.kafka.IncomingKafkaRecord;
import io.smallrye.reactive.messaging.kafka.fault.KafkaDeadLetterQueue;
import java.util.*;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.connect.runtime.SinkConnectorConfig;
import org.apache.kafka.connect.runtime.errors.*;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.apache.kafka.connect.util.ConnectorTaskId;
import org.apache.kafka.streams.errors.internals.*;
import org.eclipse.microprofile.reactive.messaging.Message;
import org.springframework.kafka.core.*;
import org.springframework.kafka.listener.*;

public class DeadLetters {
    static void print(ProducerRecord<?, ?> letter) {
        var headers = new StringJoiner(",");
        for (var h : letter.headers()) {
            headers.add("{\"key\":\"%s\",\"value_base64\":\"%s\"}".formatted(h.key(), Base64.getEncoder().encodeToString(h.value())));
        }
        System.out.printf("{\"key\":\"%s\",\"value\":\"%s\",\"headers\":[%s]}%n",
            new String((byte[]) letter.key()), new String((byte[]) letter.value()), headers);
    }

    static ConsumerRecord<byte[], byte[]> bill(String key) {
        return new ConsumerRecord<>("bills", 1, 16707, key.getBytes(), "unpaid".getBytes());
    }

    public static void main(String[] args) throws Exception {
        var failure = new ListenerExecutionFailedException("listener threw", "billing", new ArithmeticException("/ by zero"));

        new DeadLetterPublishingRecoverer(new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(Map.of()))) {
            protected void publish(ProducerRecord<Object, Object> out, KafkaOperations<Object, Object> template, ConsumerRecord<?, ?> in) {
                print(out);
            }
        }.accept(bill("Spring"), failure);

        var in = bill("Kafka Streams");
        var context = new DefaultErrorHandlerContext(null, in.topic(), in.partition(), in.offset(), in.headers(), "map", null, 0, null, null);
        print(ExceptionHandlerUtils.buildDeadLetterQueueRecord("dead", in.key(), in.value(), context, failure));

        UnicastProcessor<Message<?>> queue = UnicastProcessor.create();
        queue.subscribe().with(m -> print((ProducerRecord<?, ?>) m.getPayload()));
        new KafkaDeadLetterQueue("bills", "dead", null, queue)
            .handle(new IncomingKafkaRecord<>(bill("Quarkus"), "bills", 0, null, null, false, false), failure, null);

        var config = new SinkConnectorConfig((Plugins) null, Map.of("name", "sink", "connector.class", "Sink"));
        var create = DeadLetterQueueReporter.class.getDeclaredConstructors()[0];
        var populate = DeadLetterQueueReporter.class.getDeclaredMethod("populateContextHeaders", ProducerRecord.class, ProcessingContext.class);
        create.setAccessible(true);
        populate.setAccessible(true);
        var processing = new ProcessingContext<>(bill("Kafka Connect"));
        processing.currentContext(Stage.TASK_PUT, DeadLetters.class);
        processing.error(failure);
        var letter = new ProducerRecord<>("dead", processing.original().key(), processing.original().value());
        var unsafe = sun.misc.Unsafe.class.getDeclaredField("theUnsafe");
        unsafe.setAccessible(true);
        var metrics = ((sun.misc.Unsafe) unsafe.get(null)).allocateInstance(ErrorHandlingMetrics.class);
        var producer = ((sun.misc.Unsafe) unsafe.get(null)).allocateInstance(KafkaProducer.class); // neither is used
        populate.invoke(create.newInstance(producer, config, new ConnectorTaskId("sink", 0), metrics), letter, processing);
        print(letter);
    }
}
