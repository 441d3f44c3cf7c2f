package io.althing.spring.transaction;

import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Call;
import io.althing.client.transaction.OpenTransaction;
import io.althing.client.transaction.Participant;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.Transactions;
import io.althing.spring.json.JsonCodec;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.DisposableBean;

/// Runs [Try] methods as branches of the current transaction, and handles the cluster's later calls
/// to confirm or cancel them.
public final class TryMethods implements DisposableBean {
    private record Pair(ParticipantMethod confirm, ParticipantMethod cancel) {}

    private final Transactions transactions;
    private final String application;
    private final String name;
    private final Barrier barrier;
    private final JsonCodec json;
    private final Map<String, Pair> pairs = new ConcurrentHashMap<>();
    private volatile @Nullable Participant participant;

    /// Creates an instance without methods.
    ///
    /// @param application the application's name, which must be the same in all instances; it may
    ///     be empty only if there are no [Try] methods
    public TryMethods(Transactions transactions, String application, Barrier barrier, JsonCodec json) {
        this.transactions = transactions;
        this.application = application;
        // Add a suffix, because a saga or message sender may use the plain name and cannot handle these calls.
        this.name = application + "-try";
        this.barrier = barrier;
        this.json = json;
    }

    /// Returns the action name of a [Try] method.
    ///
    /// @param type the bean's class, which is part of the name because several beans may inherit
    ///     the method
    private static String action(Class<?> type, Method method) {
        return type.getSimpleName() + "." + method.getName();
    }

    /// Registers the confirm and cancel methods of a [Try] method, so that the cluster can call
    /// them.
    ///
    /// @throws IllegalStateException if they do not exist, if another method has the same action
    ///     name, or if the application has no name
    void add(Object bean, Method method, Try tried) {
        if (application.isEmpty()) {
            throw new IllegalStateException("@Try needs a name of this application, so that the cluster does not call"
                    + " another one to confirm: set spring.application.name");
        }
        Class<?> type = AopUtils.getTargetClass(bean);
        Method confirm = ParticipantMethod.find(type, tried.confirm(), "@Try.confirm", method.getParameterTypes());
        Method cancel = ParticipantMethod.find(type, tried.cancel(), "@Try.cancel", method.getParameterTypes());
        Pair pair = new Pair(new ParticipantMethod(bean, confirm, json), new ParticipantMethod(bean, cancel, json));
        if (pairs.putIfAbsent(action(type, method), pair) != null) {
            throw new IllegalStateException("there are two methods '" + action(type, method)
                    + "' with @Try, and the cluster could confirm the wrong one: give the methods or their classes"
                    + " different names, and use one bean of each class");
        }
    }

    /// Starts receiving the cluster's calls, if any [Try] methods are registered.
    void start() {
        if (!pairs.isEmpty()) {
            participant = transactions.participate(name, this::finish);
        }
    }

    private Reply finish(Call call) throws Exception {
        Pair pair = pairs.get(call.action());
        if (pair == null) {
            return Reply.retry("this application has no method '" + call.action() + "' with @Try");
        }
        ParticipantMethod method = call.direction() == Call.Direction.FORWARD ? pair.confirm() : pair.cancel();
        return barrier.run(call, () -> method.run(call));
    }

    /// Calls a method with [Try] in the current transaction.
    @Nullable
    Object attempt(MethodInvocation invocation, Method method) throws Exception {
        OpenTransaction current = CurrentTransaction.get()
                .orElseThrow(() -> new IllegalStateException(
                        method + " reserves for a transaction, but there is none: call it from a method with @Tcc"));
        Object bean = invocation.getThis();
        String action = action(bean == null ? method.getDeclaringClass() : AopUtils.getTargetClass(bean), method);
        Target target = Target.worker(name, action);
        Branch branch = Branch.of(action + "-" + UUID.randomUUID(), target)
                .undoneBy(target)
                .input(ParticipantMethod.write(json, invocation.getArguments()));
        @Nullable Object[] result = new Object[1];
        current.attempt(
                branch,
                call -> barrier.run(call, () -> {
                    result[0] = proceed(invocation);
                    return result[0] instanceof Reply reply ? reply : Reply.done();
                }));
        return result[0];
    }

    static @Nullable Object proceed(MethodInvocation invocation) throws Exception {
        try {
            return invocation.proceed();
        } catch (Exception | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void destroy() {
        Participant running = participant;
        if (running != null) {
            running.close();
        }
    }
}
