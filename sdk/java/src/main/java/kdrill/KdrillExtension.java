package kdrill;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** The extension for JUnit 5 behind {@link KdrillTest}. */
public final class KdrillExtension implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, ParameterResolver {
    private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(KdrillExtension.class);

    /** Creates the extension; JUnit calls this. */
    public KdrillExtension() {}

    /** An action that JUnit runs after the callbacks of all extensions, so after Spring has closed its clients. */
    private record Ending(Runnable action) implements ExtensionContext.Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            action.run();
        }
    }

    private static Demand demandOf(ExtensionContext context) {
        return Objects.requireNonNullElse(Demand.of(context.getRequiredTestClass()), Demand.DEFAULT);
    }

    private static Kdrill cluster(ExtensionContext context) {
        Demand demand = demandOf(context);
        if (demand.scope() == KdrillTest.Scope.METHOD && context.getTestMethod().isEmpty()) {
            return Clusters.open(demand); // the methods must not inherit it from the store of their class
        }
        // JUnit would close a stored cluster, so the store gets a list with it.
        List<?> stored = context.getStore(NAMESPACE)
            .getOrComputeIfAbsent(context.getRequiredTestClass(), type -> List.of(Clusters.open(demand)), List.class);
        return (Kdrill) stored.get(0);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        Class<?> test = context.getRequiredTestClass();
        context.getStore(NAMESPACE).put(Ending.class, new Ending(() -> Clusters.closeOfClass(test)));
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        Demand demand = demandOf(context);
        if (demand.scope() == KdrillTest.Scope.METHOD) {
            context.getStore(NAMESPACE).put(Ending.class, new Ending(() -> Clusters.closeOfMethod(demand)));
        }
        Instant began = cluster(context).beginTest();
        context.getStore(NAMESPACE).put(Instant.class, began);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Instant began = context.getStore(NAMESPACE).get(Instant.class, Instant.class);
        if (began == null) { // the cluster did not start
            return;
        }
        Kdrill kafka = cluster(context);
        List<String> untested = kafka.takeUntested();
        boolean hasFailed = context.getExecutionException().isPresent();
        if (hasFailed || !untested.isEmpty()) {
            System.err.print("kdrill: faults and waits of " + context.getDisplayName() + "\n" + kafka.report(began));
        }
        kafka.heal();
        if (!hasFailed && !untested.isEmpty()) { // the test proves nothing about these faults
            throw new AssertionError(String.join("\n", untested));
        }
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
