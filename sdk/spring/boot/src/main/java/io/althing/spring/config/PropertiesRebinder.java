package io.althing.spring.config;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/// Applies changed values to beans that use `@ConfigurationProperties` or `@Value`. All values are
/// validated before the first bean is changed.
final class PropertiesRebinder {
    private static final System.Logger LOG = System.getLogger(PropertiesRebinder.class.getName());

    private final ConfigurableApplicationContext context;
    private final LiveProperties live;
    private final ValueInjections values;

    /// Creates a rebinder. Call this before the beans are created, so that it can record their
    /// `@Value` injections.
    PropertiesRebinder(ConfigurableApplicationContext context, LiveProperties live) {
        this.context = context;
        this.live = live;
        this.values = new ValueInjections(context.getBeanFactory(), context.getEnvironment());
        context.getBeanFactory().addBeanPostProcessor(values);
    }

    /// Updates the beans that are affected by these keys.
    ///
    /// @throws RuntimeException if a value is invalid. If a setter rejected it, other beans may
    ///     already have the new values.
    void rebind(Set<String> keys) {
        if (keys.isEmpty()) {
            return;
        }
        List<Runnable> tasks = new ArrayList<>();
        Set<ConfigurationPropertyName> names = withReferrers(keys).stream()
                .map(each -> ConfigurationPropertyName.adapt(each, '.'))
                .collect(Collectors.toSet());
        if (context.containsBean(ConfigurationPropertiesBindingPostProcessor.BEAN_NAME)) {
            ConfigurationPropertiesBean.getAll(context).values().forEach(bean -> prepare(bean, names, tasks));
        }
        tasks.addAll(values.prepare());
        tasks.forEach(Runnable::run);
    }

    /// Returns these keys, plus all keys whose values refer to them through placeholders, directly
    /// or indirectly.
    private Set<String> withReferrers(Set<String> keys) {
        Map<String, String> withPlaceholders = new HashMap<>();
        for (PropertySource<?> source : context.getEnvironment().getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> listed) {
                for (String key : listed.getPropertyNames()) {
                    if (listed.getProperty(key) instanceof String value && value.contains("${")) {
                        withPlaceholders.putIfAbsent(key, value);
                    }
                }
            }
        }
        Set<String> all = new HashSet<>(keys);
        Queue<String> left = new ArrayDeque<>(keys);
        while (!left.isEmpty()) {
            String start = "${" + left.remove();
            withPlaceholders.forEach((key, value) -> {
                if ((value.contains(start + "}") || value.contains(start + ":")) && all.add(key)) {
                    left.add(key);
                }
            });
        }
        return all;
    }

    private void prepare(ConfigurationPropertiesBean bean, Set<ConfigurationPropertyName> names, List<Runnable> tasks) {
        ConfigurationPropertyName prefix =
                ConfigurationPropertyName.adapt(bean.getAnnotation().prefix(), '.');
        Set<String> properties = names.stream()
                .filter(prefix::isAncestorOf)
                .map(each -> each.getElement(prefix.getNumberOfElements(), Form.UNIFORM))
                .collect(Collectors.toSet());
        Object instance = bean.getInstance();
        if (instance != null && !properties.isEmpty()) {
            boolean isImmutable = bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT;
            tasks.add(
                    isImmutable
                            ? prepareImmutable(bean.getName(), instance.getClass())
                            : prepareMutable(bean.getName(), instance, properties));
        }
    }

    private Runnable prepareImmutable(String name, Class<?> type) {
        Object other = ConstructorBound.from(context.getBeanFactory(), name, type);
        return () -> {
            String[] holders = context.getBeanFactory().getDependentBeans(name);
            if (holders.length > 0 && !other.equals(live.get(type))) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "these beans keep their " + type.getSimpleName() + " until a restart: "
                                + String.join(", ", holders) + ". Inject LiveProperties and call get("
                                + type.getSimpleName() + ".class) to follow releases");
            }
            live.replace(other);
        };
    }

    /// Returns a task that rebinds a mutable bean. If possible, the values are first bound to a new
    /// instance. That validates them before the bean is changed, and supplies the defaults for
    /// removed values.
    private Runnable prepareMutable(String name, Object bean, Set<String> properties) {
        ConfigurationPropertiesBindingPostProcessor binder = context.getBean(
                ConfigurationPropertiesBindingPostProcessor.BEAN_NAME,
                ConfigurationPropertiesBindingPostProcessor.class);
        if (BeanUtils.getResolvableConstructor(bean.getClass()).getParameterCount() > 0) {
            return () -> binder.postProcessBeforeInitialization(bean, name);
        }
        Object other = BeanUtils.instantiateClass(bean.getClass());
        binder.postProcessBeforeInitialization(other, name);
        return () -> {
            copy(other, bean, properties);
            binder.postProcessBeforeInitialization(bean, name);
        };
    }

    private static void copy(Object from, Object to, Set<String> properties) {
        BeanWrapper source = PropertyAccessorFactory.forBeanPropertyAccess(from);
        BeanWrapper target = PropertyAccessorFactory.forBeanPropertyAccess(to);
        for (var each : source.getPropertyDescriptors()) {
            String name = each.getName();
            boolean isChanged = properties.contains(name.toLowerCase(Locale.ROOT));
            if (isChanged && source.isReadableProperty(name) && target.isWritableProperty(name)) {
                target.setPropertyValue(name, source.getPropertyValue(name));
            }
        }
    }
}
