package io.althing.spring.config;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.BeanFactory;

/// Provides the latest values of `@ConfigurationProperties` records. A record is immutable, so a
/// bean that injects the record directly keeps the values from startup. Inject this class instead:
///
/// ```java
/// int perSecond = properties.get(Limits.class).perSecond();
/// ```
///
/// This bean exists even if the application imports no configuration. It is thread-safe.
public final class LiveProperties {
    private final BeanFactory beans;
    private final Map<Class<?>, Object> newest = new ConcurrentHashMap<>();

    LiveProperties(BeanFactory beans) {
        this.beans = beans;
    }

    /// Returns the values of the last accepted release. All components of the result are from the
    /// same release. Costs no request.
    ///
    /// @param type a record, or another class with `@ConfigurationProperties`
    /// @throws org.springframework.beans.factory.NoSuchBeanDefinitionException if Spring does not
    ///     know the class: list it in `@EnableConfigurationProperties`
    public <T> T get(Class<T> type) {
        Object known = newest.get(type);
        return known == null ? beans.getBean(type) : type.cast(known);
    }

    void replace(Object properties) {
        newest.put(properties.getClass(), properties);
    }
}
