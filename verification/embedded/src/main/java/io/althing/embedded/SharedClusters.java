package io.althing.embedded;

import java.lang.annotation.Annotation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Keeps the clusters of [EmbeddedAlthing] until the JVM ends, one for each of its settings.
///
/// A cluster must outlive its test class, because Spring caches the application context, and because the
/// clients of Seata and Apollo are singletons that read their addresses once. Thread-safe.
final class SharedClusters {
    private static final Map<ClusterSettings, EmbeddedCluster> CLUSTERS = new HashMap<>();

    /// The clusters in which a test has run since they were started.
    private static final Set<EmbeddedCluster> USED = new HashSet<>();

    private SharedClusters() {}

    /// Finds the annotation of a class, of a superclass or of an enclosing class. It may also be part
    /// of another annotation.
    static Optional<EmbeddedAlthing> annotationOf(Class<?> test) {
        for (Class<?> type = test; type != null; type = type.getEnclosingClass()) {
            for (Class<?> each = type; each != null; each = each.getSuperclass()) {
                for (Annotation annotation : each.getDeclaredAnnotations()) {
                    EmbeddedAlthing found = annotation instanceof EmbeddedAlthing
                            ? (EmbeddedAlthing) annotation
                            : annotation.annotationType().getAnnotation(EmbeddedAlthing.class);
                    if (found != null) {
                        return Optional.of(found);
                    }
                }
            }
        }
        return Optional.empty();
    }

    static ClusterSettings settingsOf(EmbeddedAlthing annotation) {
        return ClusterSettings.defaults()
                .members(annotation.members())
                .init(annotation.init())
                .flags(annotation.flags())
                .image(annotation.image());
    }

    /// Returns the cluster with these settings, and starts it if this is the first call.
    ///
    /// No shutdown hook closes it. The hooks of Spring and of the clients still need the cluster, and the
    /// members end with this JVM anyway.
    static synchronized EmbeddedCluster get(ClusterSettings settings) {
        return CLUSTERS.computeIfAbsent(settings, EmbeddedCluster::start);
    }

    /// Records that a test begins, and returns whether another one has used the cluster before.
    static synchronized boolean markUsed(EmbeddedCluster cluster) {
        return !USED.add(cluster);
    }
}
