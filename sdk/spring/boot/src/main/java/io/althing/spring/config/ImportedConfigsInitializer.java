package io.althing.spring.config;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/// Connects imported configuration with the beans. It finds the configuration through its property
/// sources, because Spring Boot 3 and 4 have different types for the bootstrap context.
final class ImportedConfigsInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    private static final String BEAN = "althingLiveProperties";

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        if (beans.containsLocalBean(BEAN)) {
            return;
        }
        LiveProperties live = new LiveProperties(beans);
        beans.registerSingleton(BEAN, live);
        context.getEnvironment().getPropertySources().stream()
                .filter(LivePropertySource.class::isInstance)
                .map(source -> ((LivePropertySource) source).owner())
                .distinct()
                .forEach(configs -> configs.attach(context, live));
    }
}
