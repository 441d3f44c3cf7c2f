package io.althing.embedded;

import java.lang.annotation.Annotation;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Keeps the clusters of [EmbeddedAlthing] until the JVM ends, one for each of its settings.
///
/// A cluster must outlive its test class, because Spring caches the application context, and because the
/// clients of Seata and Apollo are singletons that read their addresses once. So when too many members
/// would run, an idle cluster is only stopped. It keeps its ports and its data, and starts again when a
/// class needs it.
///
/// No shutdown hook closes the clusters. The hooks of Spring and of the clients still need them, and the
/// members end with this JVM anyway. Thread-safe.
final class SharedClusters {
    /// Seven members are the largest cluster, and need about 2 GiB of memory.
    static final SharedClusters OF_JVM = new SharedClusters(7);

    private final int runningMembersMax;

    /// The least recently used cluster comes first.
    private final Map<ClusterSettings, Shared> clusters = new LinkedHashMap<>();

    /// The clusters in which a test has run since they were created.
    private final Set<EmbeddedCluster> used = new HashSet<>();

    private static final class Shared {
        final EmbeddedCluster cluster;

        /// The test classes that are running with this cluster. They keep it from being stopped.
        final Set<Object> holders = new HashSet<>();

        boolean isStopped;

        Shared(EmbeddedCluster cluster) {
            this.cluster = cluster;
        }
    }

    /// @param runningMembersMax is exceeded only while parallel test classes hold more members
    SharedClusters(int runningMembersMax) {
        this.runningMembersMax = runningMembersMax;
    }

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

    /// Returns the cluster with these settings. Starts it if it is new, or if it was stopped as idle.
    synchronized EmbeddedCluster get(ClusterSettings settings) {
        Shared shared = clusters.get(settings);
        if (shared == null) {
            stopIdleClusters(settings.members);
            shared = new Shared(EmbeddedCluster.start(settings));
        } else if (shared.isStopped) {
            stopIdleClusters(settings.members);
            shared.cluster.heal();
            shared.isStopped = false;
        }
        clusters.remove(settings);
        clusters.put(settings, shared);
        return shared.cluster;
    }

    /// Works like [#get], and keeps the cluster running until the holder calls [#release].
    synchronized EmbeddedCluster hold(ClusterSettings settings, Object holder) {
        EmbeddedCluster cluster = get(settings);
        clusters.get(settings).holders.add(holder);
        return cluster;
    }

    /// Ends all holds of this holder, if it has any.
    synchronized void release(Object holder) {
        clusters.values().forEach(each -> each.holders.remove(holder));
    }

    /// Stops the least recently used clusters until so many more members may run.
    private void stopIdleClusters(int moreMembers) {
        int running = moreMembers;
        for (Shared each : clusters.values()) {
            running += each.isStopped ? 0 : each.cluster.size();
        }
        for (Shared each : clusters.values()) {
            if (running > runningMembersMax && !each.isStopped && each.holders.isEmpty()) {
                each.isStopped = true;
                running -= each.cluster.size();
                // A crash loses no confirmed write, and is faster than a clean stop.
                for (int member = 0; member < each.cluster.size(); member++) {
                    each.cluster.kill(member);
                }
            }
        }
    }

    /// Records that a test begins, and returns whether another one has used the cluster before.
    synchronized boolean markUsed(EmbeddedCluster cluster) {
        return !used.add(cluster);
    }
}
