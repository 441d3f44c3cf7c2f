package io.althing.feature.registry.service.nativeapi;

import io.althing.feature.registry.state.InstanceChange;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.read.ChangeFeed;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Writes this member's confirmation of a drain to the registry, once all its [Subscribers] know
/// that the instance is draining.
public final class DrainConfirmations implements Controller, ChangeFeed.Listener {
    public static final ControllerSpec SPEC =
            ControllerSpec.atEveryMember("drain-confirmations", DrainConfirmations::new);

    /// How long confirmations are delayed after a subscription was lost. If its client reconnects
    /// at all, it gets the current list from another member within this time.
    private static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long LOST_CHECK_MILLIS = 250;

    /// @param revision the revision at which the instance began draining
    private record Draining(String service, long revision) {}

    private final ControllerContext context;
    private final Subscribers subscribers;

    /// The time at which each service last lost a subscription.
    private final Map<String, Long> lostNanos = new TreeMap<>();

    /// The draining instances that this member has not confirmed yet.
    private final Map<InstanceId, Draining> draining = new LinkedHashMap<>();

    private DrainConfirmations(ControllerContext context) {
        this.context = context;
        this.subscribers = context.provided(Subscribers.class);
        subscribers.onChange(context::wake);
        context.follow(RegistryModule.MACHINE, InstanceChange.range(), restart() + 1, this);
    }

    @Override
    public long restart() {
        context.wake();
        return context.read(RegistryModule.MACHINE, keys -> {
            draining.clear();
            new RegistryView(keys)
                    .drainingInstances()
                    .forEach(each -> note(each.value().definition().id(), each.value(), each.changeRevision()));
            return keys.revision();
        });
    }

    @Override
    public void changed(List<KeyEvent> events) {
        events.stream().map(InstanceChange::of).forEach(each -> note(each.id(), each.instance(), each.revision()));
        if (!draining.isEmpty()) {
            context.wake();
        }
    }

    private void note(InstanceId id, @Nullable ServiceInstance instance, long revision) {
        if (instance != null && instance.state() == InstanceState.DRAINING) {
            draining.putIfAbsent(id, new Draining(instance.definition().service(), revision));
        } else {
            draining.remove(id);
        }
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        long now = context.nanoTime();
        subscribers.takeLost().forEach(service -> lostNanos.put(service, now));
        lostNanos.values().removeIf(lost -> now - lost > LOST_NANOS);
        var confirmations = new ArrayList<CompletableFuture<?>>();
        draining.forEach((id, drain) -> {
            if (!lostNanos.containsKey(drain.service) && subscribers.allKnow(drain.service, drain.revision)) {
                var confirmation = new RegistryOperation.ConfirmDrain(
                        id, context.member().status().memberId());
                confirmations.add(context.write(RegistryModule.MACHINE, RegistryRequest.of(confirmation))
                        .thenRun(() -> draining.remove(id, drain)));
            }
        });
        return CompletableFuture.allOf(confirmations.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> lostNanos.isEmpty() ? IDLE : LOST_CHECK_MILLIS);
    }
}
