package kdrill;

import java.util.HashMap;
import java.util.List;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/** Sets the properties of a Spring test with {@link KdrillTest}. Spring finds this class in spring.factories. */
final class SpringProperties implements ContextCustomizerFactory {
    @Override
    public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> attributes) {
        KdrillTest settings = KdrillExtension.settingsOf(test);
        return settings == null ? null : new Customizer(settings);
    }

    /** A record, because Spring reuses a context if its customizers are equal. */
    private record Customizer(KdrillTest settings) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            Kdrill kafka = KdrillExtension.cluster(settings);
            var properties = new HashMap<String, Object>();
            properties.put("spring.kafka.bootstrap-servers", kafka.getBootstrapServers());
            if (!kafka.getSchemaRegistryAddress().isEmpty()) {
                properties.put("spring.kafka.properties.schema.registry.url", kafka.getSchemaRegistryAddress());
            }
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("kdrill", properties));
        }
    }
}
