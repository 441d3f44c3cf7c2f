package io.althing.feature.messaging.service;

import io.althing.feature.messaging.service.ConnectedConsumers.GiveBack;
import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Gatherers;

/// The controller that renews the leases of [ConnectedConsumers], and retries returning unreceived
/// messages to their groups. A pass never waits for a response, so that a lost request cannot delay
/// the next renewal.
public final class ConsumerUpkeep implements Controller {
    public static final ControllerSpec SPEC = ControllerSpec.atEveryMember("consumer-upkeep", ConsumerUpkeep::new);

    private static final long RENEWAL_MILLIS = ConsumerLease.TTL.toMillis() / 4;
    private static final int LEASES_PER_RENEWAL_MAX = 1_000;

    /// How long a queued request to return messages to their group waits before it is sent. This is
    /// longer than any earlier request can be in flight.
    private static final long GIVE_BACK_MILLIS = 15_000;

    private final ControllerContext context;
    private final ConnectedConsumers consumers;

    private ConsumerUpkeep(ControllerContext context) {
        this.context = context;
        this.consumers = context.provided(ConnectedConsumers.class);
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        consumers.leases.keySet().stream()
                .gather(Gatherers.windowFixed(LEASES_PER_RENEWAL_MAX))
                .forEach(this::renew);
        while (consumers.giveBacks.poll() instanceof GiveBack(var caller, var request)) {
            context.schedule(GIVE_BACK_MILLIS, () -> Background.logFailure(consumers.giveBack(caller, request)));
        }
        return Controller.next(RENEWAL_MILLIS);
    }

    private void renew(List<Long> ids) {
        Background.logFailure(context.<List<Long>>call(reply -> context.member().keepAlive(ids, reply))
                .thenAccept(ttlSeconds -> {
                    for (int i = 0; i < ids.size(); i++) {
                        if (ttlSeconds.get(i) == 0 && consumers.leases.get(ids.get(i)) instanceof ConsumerLease lease) {
                            lease.lost(ids.get(i));
                        }
                    }
                }));
    }
}
