package io.althing.feature.registry.service.datacenter;

import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.datacenter.CopyComparison;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.DatacentersModule;
import io.althing.feature.registry.state.datacenter.DatacentersView;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Removes the copies of data centres that are no longer in `--follow-datacenters`.
public final class DatacenterRemoval implements Controller {
    /// How long such a copy is kept. It is not removed at once, because members have different
    /// settings during a rolling restart.
    private static final Duration KEPT = Duration.ofHours(1);

    public static final ControllerSpec SPEC = ControllerSpec.atLeader(
            "datacenter-removal",
            context -> new DatacenterRemoval(
                    context, context.provided(RemoteRegistries.class).names(), KEPT));

    private static final System.Logger LOG = System.getLogger(DatacenterRemoval.class.getName());
    private static final long ROUND_MILLIS = 60_000;

    private final ControllerContext context;
    private final List<String> followed;
    private final Duration kept;
    private final CopyWriter writer;

    /// @param followed the names of the data centres in this member's settings
    /// @param kept how long a copy is kept after it was last confirmed to be current
    DatacenterRemoval(ControllerContext context, List<String> followed, Duration kept) {
        this.context = context;
        this.followed = followed;
        this.kept = kept;
        this.writer = new CopyWriter(context);
    }

    @Override
    public long waitMillis(long nowMillis) {
        return abandoned(nowMillis).isEmpty() ? ROUND_MILLIS : 0;
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        List<Registered<Datacenter>> abandoned = abandoned(nowMillis);
        return abandoned.isEmpty() ? Controller.next(ROUND_MILLIS) : remove(abandoned.getFirst());
    }

    private List<Registered<Datacenter>> abandoned(long nowMillis) {
        return context.read(DatacentersModule.MACHINE, keys -> new DatacentersView(keys).all()).stream()
                .filter(each -> context.time().endOf(each.value().currentMillis(), kept.toMillis()) < nowMillis)
                .filter(each -> !followed.contains(each.value().name()))
                .toList();
    }

    private CompletionStage<Long> remove(Registered<Datacenter> known) {
        String name = known.value().name();
        return writer.compare(name, new CopyComparison()::deletions)
                .thenCompose(deletions -> writer.write(known, known.value(), deletions))
                .thenCompose(isEmpty -> isEmpty ? writer.forget(name) : CompletableFuture.completedFuture(false))
                .thenApply(isRemoved -> {
                    if (!isRemoved) {
                        return ROUND_MILLIS;
                    }
                    LOG.log(
                            System.Logger.Level.INFO,
                            "event=datacenter_removed datacenter={0} reason=\"not in --follow-datacenters\"",
                            name);
                    return 0L;
                });
    }
}
