package io.althing.feature.kubernetes.controller.all;

import io.althing.feature.kubernetes.api.ObjectApis;
import io.althing.feature.kubernetes.controller.ReconcilerGroup;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Runs the reconcilers at the leader. They start only when the first Kubernetes object exists, so
/// a cluster that does not use this API never loads their classes.
public final class KubernetesControllers implements Controller {
    public static final ControllerSpec SPEC = new ControllerSpec(
            "kubernetes-reconcilers", ControllerSpec.Placement.LEADER_PROPOSING, KubernetesControllers::new);

    private final ControllerContext context;
    private @Nullable ReconcilerGroup group;

    private KubernetesControllers(ControllerContext context) {
        this.context = context;
        context.watch(ObjectState.MACHINE, ObjectTables.OBJECTS.all().range());
    }

    @Override
    public long waitMillis(long nowMillis) {
        return group == null && context.read(ObjectState.MACHINE, ObjectTables.OBJECTS.all()::isEmpty) ? IDLE : 0;
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        if (group == null) {
            group = new ReconcilerGroup(
                    context, context.provided(ObjectApis.class).forController(context), Reconcilers.all());
        }
        return group.reconcile(nowMillis);
    }

    @Override
    public void close() {
        if (group != null) {
            group.close();
        }
    }
}
