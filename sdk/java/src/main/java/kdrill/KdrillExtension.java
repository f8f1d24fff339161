package kdrill;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** The extension for JUnit 5 behind {@link KdrillTest}. */
public final class KdrillExtension implements BeforeEachCallback, AfterEachCallback, ParameterResolver {
    private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(KdrillExtension.class);

    // No shutdown hook closes these clusters, because Spring's own hook still needs them to close its clients.
    private static final Map<List<String>, Kdrill> SHARED = new HashMap<>();

    /** Creates the extension; JUnit calls this. */
    public KdrillExtension() {}

    /** Returns the annotation of a class or of an enclosing one, null if there is none. */
    static KdrillTest settingsOf(Class<?> type) {
        return type == null ? null
            : AnnotationSupport.findAnnotation(type, KdrillTest.class).orElseGet(() -> settingsOf(type.getEnclosingClass()));
    }

    /** Returns the cluster for an annotation, with its topics. */
    static synchronized Kdrill cluster(KdrillTest settings) {
        String[] flags = settings == null ? new String[0] : settings.flags();
        Kdrill kafka = SHARED.computeIfAbsent(List.of(flags), key -> Kdrill.start(flags));
        for (String topic : settings == null ? new String[0] : settings.topics()) {
            kafka.createTopic(topic, settings.partitions(), 0, Map.of());
        }
        return kafka;
    }

    private static Kdrill cluster(ExtensionContext context) {
        // JUnit would close a stored cluster, so the store gets a list with it.
        List<?> stored = context.getStore(NAMESPACE)
            .getOrComputeIfAbsent(context.getRequiredTestClass(), type -> List.of(cluster(settingsOf(type))), List.class);
        return (Kdrill) stored.get(0);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        cluster(context);
        context.getStore(NAMESPACE).put(Instant.class, Instant.now());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Instant began = context.getStore(NAMESPACE).get(Instant.class, Instant.class);
        if (began == null) { // the cluster did not start
            return;
        }
        if (context.getExecutionException().isPresent()) {
            System.err.print("kdrill: faults and waits of " + context.getDisplayName() + "\n" + cluster(context).report(began));
        }
        cluster(context).heal();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Kdrill.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return cluster(context);
    }
}
