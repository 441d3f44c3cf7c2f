package io.althing.spring.transaction;

import io.althing.client.transaction.OpenTransaction;
import io.althing.client.transaction.Transactions;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Pointcut;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;

/// Intercepts methods with [Tcc] and [Try].
public final class TransactionMethods extends AbstractBeanFactoryAwareAdvisingPostProcessor
        implements SmartInitializingSingleton {
    private static final long serialVersionUID = 1;

    private record Found(Object bean, Method method, Try tried) {}

    // Transient, because Spring's base class is serializable.
    private final transient Supplier<Transactions> transactions;
    private final transient Supplier<TryMethods> tryMethods;
    private final transient List<Found> found = new ArrayList<>();

    /// Creates the post-processor. Both suppliers are called lazily, after the other beans have
    /// been created.
    public TransactionMethods(Supplier<Transactions> transactions, Supplier<TryMethods> tryMethods) {
        this.transactions = transactions;
        this.tryMethods = tryMethods;
        // Proxies the class, because the method may not belong to an interface.
        setProxyTargetClass(true);
        Pointcut begin = new AnnotationMatchingPointcut(null, Tcc.class, true);
        Pointcut reserve = new AnnotationMatchingPointcut(null, Try.class, true);
        this.advisor = new DefaultPointcutAdvisor(
                new ComposablePointcut(begin).union(reserve), (MethodInterceptor) this::call);
        // Wrap `@Transactional`, so that the database transaction ends before the TCC decision.
        setBeforeExistingAdvisors(true);
    }

    private @Nullable Object call(MethodInvocation invocation) throws Throwable {
        Object target = invocation.getThis();
        Class<?> type = target == null ? null : AopUtils.getTargetClass(target);
        Method method = AopUtils.getMostSpecificMethod(invocation.getMethod(), type);
        if (AnnotatedElementUtils.hasAnnotation(method, Try.class)) {
            return tryMethods.get().attempt(invocation, method);
        }
        if (CurrentTransaction.get().isPresent()) {
            return invocation.proceed();
        }
        try (OpenTransaction begun = transactions.get().tcc()) {
            Object result = CurrentTransaction.call(begun, () -> TryMethods.proceed(invocation));
            begun.commit();
            return result;
        }
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        Object processed = super.postProcessAfterInitialization(bean, beanName);
        Class<?> type = AopUtils.getTargetClass(bean);
        if (AnnotationUtils.isCandidateClass(type, Try.class)) {
            Map<Method, Try> methods = MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<Try>)
                    method -> AnnotatedElementUtils.findMergedAnnotation(method, Try.class));
            methods.forEach((method, tried) -> found.add(new Found(processed, method, tried)));
        }
        return processed;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (!found.isEmpty()) {
            TryMethods all = tryMethods.get();
            found.forEach(each -> all.add(each.bean(), each.method(), each.tried()));
            all.start();
        }
    }
}
