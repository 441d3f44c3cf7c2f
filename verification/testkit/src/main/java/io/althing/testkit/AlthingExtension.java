package io.althing.testkit;

import io.althing.client.Althing;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// The JUnit extension behind [AlthingTest]. It supplies parameters of the types [TestCluster],
/// [Althing] and [TestApiServer].
public final class AlthingExtension implements ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(AlthingExtension.class);

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type.equals(TestCluster.class) || type.equals(Althing.class) || type.equals(TestApiServer.class);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        if (parameter.getParameter().getType().equals(TestApiServer.class)) {
            return apiServer(context);
        }
        TestCluster cluster = cluster(context);
        return parameter.getParameter().getType().equals(TestCluster.class) ? cluster : client(context, cluster);
    }

    private static TestCluster cluster(ExtensionContext context) {
        Class<?> test = context.getRequiredTestClass();
        AlthingTest annotation = test.getAnnotation(AlthingTest.class);
        int members = annotation == null ? 1 : annotation.members();
        String[] flags = annotation == null ? new String[0] : annotation.flags();
        return classContext(context)
                .getStore(NAMESPACE)
                .getOrComputeIfAbsent(test, any -> new Held(TestCluster.start(members, flags)), Held.class)
                .cluster();
    }

    private static TestApiServer apiServer(ExtensionContext context) {
        AlthingTest annotation = context.getRequiredTestClass().getAnnotation(AlthingTest.class);
        String[] flags = annotation == null ? new String[0] : annotation.flags();
        return classContext(context)
                .getStore(NAMESPACE)
                .getOrComputeIfAbsent(TestApiServer.class, any -> TestApiServer.start(flags), TestApiServer.class);
    }

    /// Returns the client that the tests of a class share. It is stored after the cluster, so JUnit
    /// closes it before the cluster.
    private static Althing client(ExtensionContext context, TestCluster cluster) {
        return classContext(context)
                .getStore(NAMESPACE)
                .getOrComputeIfAbsent(Althing.class, any -> new Client(cluster.connect()), Client.class)
                .althing();
    }

    /// Returns the context of the test class. The cluster is stored there, because JUnit closes the
    /// store of a test method after that method.
    private static ExtensionContext classContext(ExtensionContext context) {
        ExtensionContext at = context;
        while (at.getTestMethod().isPresent() && at.getParent().isPresent()) {
            at = at.getParent().get();
        }
        return at;
    }

    /// Wraps the cluster, so that JUnit closes it after the last test of the class.
    private record Held(TestCluster cluster) implements AutoCloseable {
        @Override
        public void close() {
            cluster.close();
        }
    }

    /// Wraps the client, so that JUnit closes it after the last test of the class.
    private record Client(Althing althing) implements AutoCloseable {
        @Override
        public void close() {
            althing.close();
        }
    }
}
