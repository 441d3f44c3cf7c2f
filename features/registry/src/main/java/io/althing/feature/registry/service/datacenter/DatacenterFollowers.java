package io.althing.feature.registry.service.datacenter;

import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/// Runs a [DatacenterFollower] for each configured data centre. The followers are independent, so a
/// slow data centre does not delay the others.
public final class DatacenterFollowers implements Controller {
    public static final ControllerSpec SPEC = new ControllerSpec(
            "datacenter-followers", ControllerSpec.Placement.LEADER_PROPOSING, DatacenterFollowers::new);

    private static final long FAILURE_MILLIS = 10_000;

    private final ControllerContext context;
    private final RemoteRegistries sources;

    /// The data centres that have no running follower. At first these are all of them, and later
    /// those whose follower has failed.
    private final List<String> unfollowed;

    private DatacenterFollowers(ControllerContext context) {
        this.context = context;
        this.sources = context.provided(RemoteRegistries.class);
        this.unfollowed = new ArrayList<>(sources.names());
    }

    @Override
    public long waitMillis(long nowMillis) {
        return unfollowed.isEmpty() ? IDLE : 0;
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        unfollowed.forEach(name -> follow(
                name,
                new DatacenterFollower(name, context, request -> sources.read(name, request), sources::mayReplace)));
        unfollowed.clear();
        return Controller.next(IDLE);
    }

    private void follow(String name, DatacenterFollower follower) {
        Background.logFailure(CompletableFuture.completedFuture(follower)
                .thenCompose(DatacenterFollower::step)
                .whenComplete((pauseMillis, failure) -> {
                    if (failure == null) {
                        context.schedule(pauseMillis, () -> follow(name, follower));
                    } else {
                        restart(name, failure);
                    }
                }));
    }

    /// Starts a new follower after a delay, so that one bad response does not stop the copying for
    /// good.
    private void restart(String name, Throwable failure) {
        context.schedule(FAILURE_MILLIS, () -> {
            unfollowed.add(name);
            context.wake();
        });
        // Rethrow the failure in a task, so that the context counts and logs it.
        context.execute(() -> {
            throw failure instanceof CompletionException wrapped ? wrapped : new CompletionException(failure);
        });
    }
}
