package kdrill;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives the tests of a class a Kafka cluster, as a parameter of the type {@link Kdrill}. Faults are healed after each test.
 *
 * <p>On a test with Spring, it also sets spring.kafka.bootstrap-servers and spring.kafka.properties.schema.registry.url.
 * Classes with the same flags share a cluster, which ends with the JVM.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(KdrillExtension.class)
public @interface KdrillTest {
    /** The flags of "kdrill serve", such as "--brokers=1". */
    String[] flags() default {};

    /** Topics that exist before the application starts. */
    String[] topics() default {};

    /** The number of partitions of these topics, 0 for the brokers' default. */
    int partitions() default 0;
}
