package io.althing.spring.leader;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;

/// Finds methods with [Leader], joins their elections, and skips calls while other processes lead.
public final class LeaderMethods extends AbstractBeanFactoryAwareAdvisingPostProcessor
        implements SmartInitializingSingleton {
    private static final long serialVersionUID = 1;
    private static final System.Logger LOG = System.getLogger(LeaderMethods.class.getName());

    // Transient, because Spring's base class is serializable.
    private final transient Supplier<LeaderElections> elections;
    private final transient Set<String> found = ConcurrentHashMap.newKeySet();
    private volatile boolean isReady;

    /// Creates the post-processor.
    ///
    /// @param elections supplies the elections lazily, after the other beans have been created
    public LeaderMethods(Supplier<LeaderElections> elections) {
        this.elections = elections;
        // Proxies the class, because the method may not belong to an interface.
        setProxyTargetClass(true);
        AnnotationMatchingPointcut annotated = new AnnotationMatchingPointcut(null, Leader.class, true);
        this.advisor = new DefaultPointcutAdvisor(annotated, (MethodInterceptor) this::call);
    }

    private @Nullable Object call(MethodInvocation invocation) throws Throwable {
        Leader leader = leader(invocation);
        Optional<LeaderCalls.LeaderCall> turn = elections.get().begin(leader.value(), leader.interruptOnLoss());
        if (turn.isEmpty()) {
            LOG.log(System.Logger.Level.DEBUG, "election={0} skips {1}", leader.value(), invocation.getMethod());
            return null;
        }
        try {
            return invocation.proceed();
        } finally {
            turn.get().close();
        }
    }

    private static Leader leader(MethodInvocation invocation) {
        Object target = invocation.getThis();
        Class<?> type = target == null ? null : AopUtils.getTargetClass(target);
        Method method = AopUtils.getMostSpecificMethod(invocation.getMethod(), type);
        Leader leader = AnnotatedElementUtils.findMergedAnnotation(method, Leader.class);
        if (leader == null) {
            throw new IllegalStateException("only methods with @Leader are advised, not " + method);
        }
        return leader;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        Class<?> type = AopUtils.getTargetClass(bean);
        if (AnnotationUtils.isCandidateClass(type, Leader.class)) {
            Map<Method, Leader> methods =
                    MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<Leader>)
                            method -> AnnotatedElementUtils.findMergedAnnotation(method, Leader.class));
            methods.forEach(LeaderMethods::check);
            methods.values().forEach(leader -> stand(leader.value()));
        }
        return super.postProcessAfterInitialization(bean, beanName);
    }

    private static void check(Method method, Leader leader) {
        String what = "@Leader(\"" + leader.value() + "\") on "
                + method.getDeclaringClass().getName() + "." + method.getName();
        int modifiers = method.getModifiers();
        if (leader.value().isBlank()) {
            throw new IllegalStateException(what + ": the name of the election is missing");
        }
        if (method.getReturnType() != void.class) {
            throw new IllegalStateException(what + ": it returns "
                    + method.getReturnType().getName() + ", but a skipped call has no result: make it void");
        }
        if (Modifier.isPrivate(modifiers) || Modifier.isStatic(modifiers) || Modifier.isFinal(modifiers)) {
            throw new IllegalStateException(
                    what + ": calls of private, static and final methods cannot be intercepted: remove the modifier");
        }
    }

    /// Records an election, and joins it once all singletons exist. The elections bean must not be
    /// created earlier.
    private void stand(String election) {
        found.add(election);
        if (isReady) {
            elections.get().stand(election);
        }
    }

    @Override
    public void afterSingletonsInstantiated() {
        isReady = true;
        found.forEach(election -> elections.get().stand(election));
    }
}
