package io.althing.embedded;

import java.util.List;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/// Connects [EmbeddedAlthing] to Spring's test framework, which finds this class in `spring.factories`.
final class SpringTestSupport implements ContextCustomizerFactory, TestExecutionListener, Ordered {
    /// Returns null for a test without the annotation, as the interface demands.
    @Override
    public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> attributes) {
        return SharedClusters.annotationOf(test)
                .map(annotation -> new Customizer(SharedClusters.settingsOf(annotation)))
                .orElse(null);
    }

    @Override
    public void beforeTestClass(TestContext context) {
        begin(context);
    }

    @Override
    public void prepareTestInstance(TestContext context) {
        begin(context);
    }

    @Override
    public void beforeTestMethod(TestContext context) {
        begin(context);
    }

    @Override
    public void afterTestClass(TestContext context) {
        SpringAddresses.OF_CURRENT_TEST.remove();
        SharedClusters.OF_JVM.release(context.getTestClass());
    }

    /// Each of the three steps above can be the one that starts the application, on a thread of its own.
    private static void begin(TestContext context) {
        ClusterSettings settings = SharedClusters.annotationOf(context.getTestClass())
                .map(SharedClusters::settingsOf)
                .orElse(null);
        SpringAddresses.OF_CURRENT_TEST.set(settings);
        if (settings != null) {
            // A cached application context does not ask for its cluster again.
            SharedClusters.OF_JVM.hold(settings, context.getTestClass());
        }
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /// Makes the settings part of the key under which Spring caches an application context. It also adds
    /// the addresses again, so that they precede those that the application has imported meanwhile.
    private static final class Customizer implements ContextCustomizer {
        private final ClusterSettings settings;

        Customizer(ClusterSettings settings) {
            this.settings = settings;
        }

        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {
            SpringAddresses.addTo(context.getEnvironment(), settings);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Customizer && settings.equals(((Customizer) other).settings);
        }

        @Override
        public int hashCode() {
            return settings.hashCode();
        }
    }
}
