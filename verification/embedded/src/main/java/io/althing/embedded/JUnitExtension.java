package io.althing.embedded;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// The extension of JUnit behind [EmbeddedAlthing].
final class JUnitExtension implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback, ParameterResolver {
    private static final ExtensionContext.Namespace STARTED = ExtensionContext.Namespace.create(JUnitExtension.class);

    @Override
    public void beforeAll(ExtensionContext context) {
        ClusterSettings settings = SharedClusters.settingsOf(annotation(context));
        context.getStore(STARTED)
                .put(context.getUniqueId(), SharedClusters.OF_JVM.hold(settings, context.getUniqueId()));
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        EmbeddedCluster cluster = cluster(context);
        if (SharedClusters.OF_JVM.markUsed(cluster) && annotation(context).reset()) {
            cluster.reset();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        EmbeddedCluster cluster = context.getStore(STARTED).get(context.getUniqueId(), EmbeddedCluster.class);
        try {
            if (cluster != null) {
                cluster.heal();
            }
        } finally {
            SharedClusters.OF_JVM.release(context.getUniqueId());
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == EmbeddedCluster.class || type == AlthingCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return cluster(context);
    }

    private static EmbeddedCluster cluster(ExtensionContext context) {
        return SharedClusters.OF_JVM.get(SharedClusters.settingsOf(annotation(context)));
    }

    private static EmbeddedAlthing annotation(ExtensionContext context) {
        return SharedClusters.annotationOf(context.getRequiredTestClass())
                .orElseThrow(() -> new IllegalStateException("put @EmbeddedAlthing on "
                        + context.getRequiredTestClass().getName()
                        + ", on a superclass, or on one of their annotations"));
    }
}
