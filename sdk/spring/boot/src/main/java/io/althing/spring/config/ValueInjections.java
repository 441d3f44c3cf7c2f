package io.althing.spring.config;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/// Records the `@Value` injection points of beans, and injects a value again when its placeholders
/// resolve differently. Beans with Spring Cloud's `@RefreshScope` are recreated instead.
final class ValueInjections implements InstantiationAwareBeanPostProcessor {
    private static final System.Logger LOG = System.getLogger(ValueInjections.class.getName());
    private static final String REFRESH = "refresh";

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private final Map<String, List<Injection>> byBean = new ConcurrentHashMap<>();

    /// A field or parameter with `@Value`.
    private final class Injection {
        final DependencyDescriptor target;
        final String expression;

        /// Sets a new value; null if the value can be injected only when the bean is created.
        final @Nullable Consumer<@Nullable Object> setter;

        volatile String injectedText;

        Injection(DependencyDescriptor target, Value value, @Nullable Consumer<@Nullable Object> setter) {
            this.target = target;
            this.expression = value.value();
            this.setter = setter;
            this.injectedText = text();
        }

        String text() {
            return environment.resolvePlaceholders(expression);
        }
    }

    ValueInjections(ConfigurableListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    /// Records the injection points of singleton and refresh-scoped beans. Beans of other scopes
    /// are short-lived, and each new one gets the current values.
    @Override
    public boolean postProcessAfterInstantiation(Object bean, String name) {
        if (beans.containsBeanDefinition(name)
                && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                && (definition.isSingleton() || REFRESH.equals(definition.getScope()))) {
            List<Injection> found = injections(bean, definition);
            if (!found.isEmpty()) {
                byBean.put(name, found);
            }
        }
        return true;
    }

    private List<Injection> injections(Object bean, RootBeanDefinition definition) {
        List<Injection> found = new ArrayList<>();
        Class<?> type = ClassUtils.getUserClass(bean);
        ReflectionUtils.doWithFields(type, field -> addField(found, bean, field));
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ValueInjections::isInjected)) {
            // Only call plain setters again. A method with more parameters could repeat an initialisation.
            addParameters(found, method, method.getParameterCount() == 1 ? setter(bean, method) : null);
        }
        Method factory = definition.getResolvedFactoryMethod();
        if (factory != null) {
            addParameters(found, factory, null);
        } else if (definition.getInstanceSupplier() == null) {
            for (Executable constructor : type.getDeclaredConstructors()) {
                addParameters(found, constructor, null);
            }
        }
        return found;
    }

    private static boolean isInjected(Method method) {
        return !Modifier.isStatic(method.getModifiers())
                && !method.isBridge()
                && (method.isAnnotationPresent(Autowired.class) || annotation(method) != null);
    }

    private static @Nullable Value annotation(AnnotatedElement element) {
        return element.getAnnotations().length == 0
                ? null
                : AnnotatedElementUtils.getMergedAnnotation(element, Value.class);
    }

    private static Consumer<@Nullable Object> setter(Object bean, Method method) {
        return value -> {
            ReflectionUtils.makeAccessible(method);
            ReflectionUtils.invokeMethod(method, bean, value);
        };
    }

    private void addField(List<Injection> found, Object bean, Field field) {
        Value value = annotation(field);
        if (value != null && !Modifier.isStatic(field.getModifiers())) {
            Consumer<@Nullable Object> setter = other -> {
                ReflectionUtils.makeAccessible(field);
                ReflectionUtils.setField(field, bean, other);
            };
            boolean isFinal = Modifier.isFinal(field.getModifiers());
            found.add(new Injection(new DependencyDescriptor(field, true), value, isFinal ? null : setter));
        }
    }

    private void addParameters(
            List<Injection> found, Executable executable, @Nullable Consumer<@Nullable Object> setter) {
        for (int i = 0; i < executable.getParameterCount(); i++) {
            Value own = annotation(executable.getParameters()[i]);
            Value value = own == null ? annotation(executable) : own;
            if (value != null) {
                MethodParameter parameter = MethodParameter.forExecutable(executable, i);
                found.add(new Injection(new DependencyDescriptor(parameter, true), value, setter));
            }
        }
    }

    /// Converts the values that have changed, and returns the tasks that give them to the beans.
    ///
    /// @throws IllegalArgumentException if a value is missing or has the wrong type
    List<Runnable> prepare() {
        List<Runnable> tasks = new ArrayList<>();
        byBean.forEach((name, injections) -> {
            List<Runnable> own = injections.stream()
                    .filter(each -> !each.text().equals(each.injectedText))
                    .map(each -> prepare(name, each))
                    .toList();
            if (own.isEmpty()
                    || !REFRESH.equals(beans.getMergedBeanDefinition(name).getScope())) {
                tasks.addAll(own);
            } else {
                tasks.add(() -> renew(name));
            }
        });
        return tasks;
    }

    private Runnable prepare(String name, Injection injection) {
        String text = injection.text();
        Object value = convert(name, injection);
        return () -> {
            injection.injectedText = text;
            if (injection.setter != null) {
                injection.setter.accept(value);
            } else {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "the bean " + name + " keeps its value of " + injection.expression + " until a restart: put"
                                + " @Value on a setter or on a field that is not final, or use @RefreshScope");
            }
        };
    }

    private @Nullable Object convert(String name, Injection injection) {
        try {
            return beans.resolveDependency(injection.target, name);
        } catch (RuntimeException e) {
            // This message is sent to the cluster, so it omits the cause's message, which may contain a secret
            // value.
            throw new IllegalArgumentException(
                    "the bean " + name + " needs a value of the type "
                            + injection.target.getDependencyType().getSimpleName() + " for " + injection.expression,
                    e);
        }
    }

    private void renew(String name) {
        if (beans.getRegisteredScope(REFRESH) instanceof RefreshScope scope) {
            byBean.remove(name);
            scope.refresh(name);
        }
    }
}
