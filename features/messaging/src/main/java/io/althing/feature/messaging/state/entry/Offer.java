package io.althing.feature.messaging.state.entry;

import io.althing.feature.messaging.state.entry.MessagingTables.Generation;
import io.althing.feature.messaging.state.entry.MessagingTables.RetryKey;
import io.althing.store.module.KeyspaceView;
import org.jspecify.annotations.Nullable;

/// The messages that a consumer may get now; see [Isolation].
public enum Offer {
    /// Any messages together. The consumer does not follow the rules of isolation.
    ALL,
    /// One isolated message if one is due, and otherwise other messages.
    ISOLATED_FIRST,
    NOT_ISOLATED,
    NOTHING;

    /// Returns the offer for a consumer's request to a subscription.
    public static Offer to(Demand demand, Generation generation, KeyspaceView keys) {
        if (!demand.isolates()) {
            return ALL;
        }
        var held = new HeldDeliveries(keys, demand.deliveryLease());
        if (held.isEmpty()) {
            return ISOLATED_FIRST;
        }
        var isolated = MessagingTables.RETRIES.where(generation, RetryKey.ISOLATED);
        return held.acceptsOthers(!isolated.isEmpty(keys)) ? NOT_ISOLATED : NOTHING;
    }

    /// Returns the value of [StoredDelivery#isolation] for messages that were taken on this offer,
    /// and that did not have to be alone.
    public @Nullable Isolation isolationOf(TakenMessages taken) {
        if (this == ALL) {
            return null;
        }
        return this == ISOLATED_FIRST && taken.entries().size() == 1 ? Isolation.ALONE : Isolation.SHARED;
    }
}
