package io.althing.spring.config;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.BeanFactory;

/// The newest instance of each record with `@ConfigurationProperties`. A record cannot change, so a
/// bean that injects the record itself keeps the values of its start. Inject this instead:
///
/// ```java
/// int perSecond = properties.get(Limits.class).perSecond();
/// ```
///
/// Every application has this bean, also one that imports nothing. It is thread-safe.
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
