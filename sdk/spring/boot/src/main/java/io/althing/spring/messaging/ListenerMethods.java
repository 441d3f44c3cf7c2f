package io.althing.spring.messaging;

import io.althing.client.Althing;
import io.althing.client.keys.KeyTransaction;
import io.althing.client.keys.StepHandler;
import io.althing.client.keys.TransactOptions;
import io.althing.client.messaging.ConsumerOptions;
import io.althing.client.messaging.MessageConsumer;
import io.althing.client.messaging.MessageHandler;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.spring.json.JsonCodec;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.EmbeddedValueResolverAware;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringValueResolver;

/// Finds methods with [AlthingListener], and passes messages to them while the application runs.
public final class ListenerMethods implements BeanPostProcessor, EmbeddedValueResolverAware, SmartLifecycle {
    private final Supplier<Althing> client;
    private final Supplier<JsonCodec> json;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final List<MessageConsumer> consumers = new CopyOnWriteArrayList<>();
    private volatile StringValueResolver resolver = text -> text;
    private volatile boolean isRunning;

    private record Listener(Object bean, Method method, AlthingListener annotation) {}

    /// Creates the post-processor.
    ///
    /// @param client supplies the client when the application starts
    /// @param json supplies the codec when a message must be parsed as JSON
    public ListenerMethods(Supplier<Althing> client, Supplier<JsonCodec> json) {
        this.client = client;
        this.json = json;
    }

    @Override
    public void setEmbeddedValueResolver(StringValueResolver value) {
        this.resolver = value;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        Class<?> type = AopUtils.getTargetClass(bean);
        if (AnnotationUtils.isCandidateClass(type, AlthingListener.class)) {
            Map<Method, AlthingListener> methods =
                    MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<AlthingListener>)
                            method -> AnnotatedElementUtils.findMergedAnnotation(method, AlthingListener.class));
            methods.forEach((method, annotation) -> {
                if (method.getParameterCount() != 1 && !isStep(method)) {
                    throw new IllegalStateException("@AlthingListener on " + type.getName() + "." + method.getName()
                            + ": it needs one parameter for the message,"
                            + " and may have a KeyTransaction as a second one");
                }
                if (method.getReturnType() == void.class && isAsync(type, method)) {
                    throw new IllegalStateException("@AlthingListener on " + type.getName() + "." + method.getName()
                            + ": with @Async, its message would be acknowledged before the method has run."
                            + " Remove @Async, or return a CompletableFuture");
                }
                listeners.add(new Listener(bean, AopUtils.selectInvocableMethod(method, bean.getClass()), annotation));
            });
        }
        return bean;
    }

    private static boolean isAsync(Class<?> type, Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(type, Async.class);
    }

    private String resolve(String text) {
        String value = resolver.resolveStringValue(text);
        return value == null ? "" : value;
    }

    @Override
    public void start() {
        isRunning = true;
        for (Listener each : listeners) {
            AlthingListener annotation = each.annotation();
            ConsumerOptions options = ConsumerOptions.of(resolve(annotation.group()))
                    .filter(resolve(annotation.filter()))
                    .concurrency(annotation.concurrency());
            String topic = resolve(annotation.topic());
            Class<?> type = each.method().getParameterTypes()[0];
            ReflectionUtils.makeAccessible(each.method());
            if (isStep(each.method())) {
                StepHandler handler = (message, step) -> invoke(each, argument(message, type), step);
                consumers.add(client.get().process(topic, options, TransactOptions.defaults(), handler));
            } else {
                MessageHandler handler = message -> invoke(each, argument(message, type));
                consumers.add(client.get().topic(topic).subscribe(options, handler));
            }
        }
    }

    private static boolean isStep(Method method) {
        return method.getParameterCount() == 2 && method.getParameterTypes()[1] == KeyTransaction.class;
    }

    private static void invoke(Listener listener, @Nullable Object... arguments) throws Exception {
        try {
            AsyncResults.await(listener.method().invoke(listener.bean(), arguments));
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Exception cause) {
                throw cause;
            }
            throw e;
        }
    }

    private @Nullable Object argument(ReceivedMessage message, Class<?> type) {
        if (type == ReceivedMessage.class) {
            return message;
        }
        if (type == byte[].class) {
            return message.body();
        }
        return type == String.class ? message.text() : json.get().read(message.text(), type);
    }

    /// Closes all consumers in parallel, because each may wait for its running calls.
    @Override
    public void stop() {
        isRunning = false;
        List<Thread> closing = consumers.stream()
                .map(each -> new Thread(each::close, "althing-listener-close"))
                .toList();
        closing.forEach(Thread::start);
        for (Thread each : closing) {
            try {
                each.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
        consumers.clear();
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }
}
