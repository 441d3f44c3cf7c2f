package io.althing.spring.transaction;

import io.althing.client.keys.KeyTransaction;
import io.althing.client.kv.Bytes;
import io.althing.client.rpc.Answer;
import io.althing.client.transaction.Codec;
import io.althing.client.transaction.Participant;
import io.althing.client.transaction.SagaDefinition;
import io.althing.client.transaction.TransactionDescription;
import io.althing.client.transaction.Transactions;
import io.althing.spring.json.JsonCodec;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils;

/// Starts the sagas of this application, and executes their steps.
///
/// ```java
/// boolean isDone = sagas.run(TransferSaga.class, "transfer-17", new Transfer(1, 2, 100))
///         .await()
///         .isCommitted();
/// ```
public final class Sagas implements SmartInitializingSingleton, DisposableBean {
    /// A codec that passes bytes through, because the input is already encoded as JSON.
    private static final Codec<Bytes> BYTES = new Codec<>() {
        @Override
        public Bytes encode(Bytes value) {
            return value;
        }

        @Override
        public Bytes decode(Bytes bytes) {
            return bytes;
        }
    };

    private final Transactions transactions;
    private final ListableBeanFactory beans;
    private final Barrier barrier;
    private final JsonCodec json;
    private final Map<Class<?>, SagaDefinition<Bytes>> definitions = new HashMap<>();
    private final List<Participant> participants = new ArrayList<>();

    public Sagas(Transactions transactions, ListableBeanFactory beans, Barrier barrier, JsonCodec json) {
        this.transactions = transactions;
        this.beans = beans;
        this.barrier = barrier;
        this.json = json;
    }

    @Override
    public void afterSingletonsInstantiated() {
        beans.getBeansWithAnnotation(Saga.class).values().forEach(this::add);
    }

    private void add(Object bean) {
        Class<?> type = AopUtils.getTargetClass(bean);
        Saga saga = AnnotatedElementUtils.findMergedAnnotation(type, Saga.class);
        Map<Integer, Map<String, Method>> order = new TreeMap<>();
        MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<Step>)
                        method -> AnnotatedElementUtils.findMergedAnnotation(method, Step.class))
                .forEach((method, step) -> order.computeIfAbsent(step.value(), any -> new TreeMap<>())
                        .put(method.getName(), method));
        if (saga == null || order.isEmpty()) {
            throw new IllegalStateException("the saga " + type.getName() + " has no method with @Step");
        }
        SagaDefinition<Bytes> definition = SagaDefinition.of(saga.value(), BYTES);
        for (Map<String, Method> stage : order.values()) {
            boolean isFirst = true;
            for (Method method : stage.values()) {
                SagaDefinition.Action<Bytes> forward = action(bean, method);
                SagaDefinition.Action<Bytes> backward = undo(bean, type, method);
                definition = isFirst
                        ? definition.step(method.getName(), forward, backward)
                        : definition.alongside(method.getName(), forward, backward);
                isFirst = false;
            }
        }
        definitions.put(type, definition);
        participants.add(transactions.participate(definition));
    }

    private SagaDefinition.Action<Bytes> action(Object bean, Method method) {
        ParticipantMethod called = new ParticipantMethod(bean, method, json);
        return (call, input) -> barrier.run(call, () -> called.run(call));
    }

    private SagaDefinition.@Nullable Action<Bytes> undo(Object bean, Class<?> type, Method step) {
        Step annotation = AnnotatedElementUtils.findMergedAnnotation(step, Step.class);
        if (annotation == null || annotation.undo().isEmpty()) {
            return null;
        }
        Method method = ReflectionUtils.findMethod(type, annotation.undo(), (Class<?>[]) null);
        if (method == null) {
            throw new IllegalStateException(step + " names a method '" + annotation.undo()
                    + "' that undoes it, but there is none in " + type.getName());
        }
        return action(bean, method);
    }

    /// Starts a saga, and completes when it has committed or been rolled back. See
    /// [Transactions#run].
    ///
    /// @param saga the class that is annotated with [Saga]
    /// @param id an id that is unique in the cluster, of 1 to 128 characters. Starting the same
    ///     saga again has no effect.
    /// @param input the input for all steps, which is stored as JSON
    public Answer<TransactionDescription> run(Class<?> saga, String id, Object input) {
        return transactions.run(saga(saga, id, input));
    }

    /// Starts a saga, and completes when the cluster has stored it. See [Transactions#start].
    public Answer<String> start(Class<?> saga, String id, Object input) {
        return transactions.start(saga(saga, id, input));
    }

    /// Starts a saga if and only if a step commits, for example that of a listener method. See
    /// [KeyTransaction#start].
    public void start(KeyTransaction step, Class<?> saga, String id, Object input) {
        step.start(saga(saga, id, input), transactions.options());
    }

    private io.althing.client.transaction.Saga saga(Class<?> type, String id, Object input) {
        SagaDefinition<Bytes> definition = definitions.get(type);
        if (definition == null) {
            throw new IllegalArgumentException("there is no bean of " + type + " with @Saga");
        }
        return definition.saga(id, ParticipantMethod.write(json, input));
    }

    @Override
    public void destroy() {
        participants.forEach(Participant::close);
    }
}
