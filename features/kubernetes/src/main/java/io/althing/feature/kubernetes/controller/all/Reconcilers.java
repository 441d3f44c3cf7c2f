package io.althing.feature.kubernetes.controller.all;

import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.batch.CronJobReconciler;
import io.althing.feature.kubernetes.controller.batch.JobReconciler;
import io.althing.feature.kubernetes.controller.cleanup.GarbageCollector;
import io.althing.feature.kubernetes.controller.cleanup.NamespaceCleaner;
import io.althing.feature.kubernetes.controller.cleanup.NamespaceDefaults;
import io.althing.feature.kubernetes.controller.endpoint.EndpointReconciler;
import io.althing.feature.kubernetes.controller.endpoint.LoadBalancerReconciler;
import io.althing.feature.kubernetes.controller.node.NodeMonitor;
import io.althing.feature.kubernetes.controller.node.PodEvictor;
import io.althing.feature.kubernetes.controller.volume.VolumeReconciler;
import io.althing.feature.kubernetes.controller.workload.DaemonSetReconciler;
import io.althing.feature.kubernetes.controller.workload.DeploymentReconciler;
import io.althing.feature.kubernetes.controller.workload.DisruptionReconciler;
import io.althing.feature.kubernetes.controller.workload.ReplicaSetReconciler;
import io.althing.feature.kubernetes.controller.workload.StatefulSetReconciler;
import io.althing.feature.kubernetes.custom.DefinitionReconciler;
import io.althing.feature.kubernetes.network.ServiceRegistrar;
import io.althing.feature.kubernetes.quota.QuotaReconciler;
import io.althing.feature.kubernetes.scheduler.PodScheduler;
import java.util.ArrayList;
import java.util.List;

/// The reconcilers that the leader runs.
final class Reconcilers {
    private Reconcilers() {}

    static List<ReconcilerSpec> all() {
        List<ReconcilerSpec> all = new ArrayList<>();
        all.add(NamespaceDefaults.SPEC);
        all.add(NamespaceCleaner.SPEC);
        all.add(GarbageCollector.SPEC);
        all.add(DeploymentReconciler.SPEC);
        all.add(ReplicaSetReconciler.SPEC);
        all.add(CronJobReconciler.SPEC);
        all.add(JobReconciler.SPEC);
        all.add(EndpointReconciler.SPEC);
        all.add(NodeMonitor.SPEC);
        all.add(PodEvictor.SPEC);
        all.add(DefinitionReconciler.SPEC);
        all.add(PodScheduler.SPEC);
        all.add(ServiceRegistrar.SPEC);
        all.add(StatefulSetReconciler.SPEC);
        all.add(DaemonSetReconciler.SPEC);
        all.add(VolumeReconciler.SPEC);
        all.add(ReplicaSetReconciler.FOR_REPLICATION_CONTROLLERS);
        all.add(DisruptionReconciler.SPEC);
        all.add(LoadBalancerReconciler.SPEC);
        all.add(QuotaReconciler.SPEC);
        return all;
    }
}
