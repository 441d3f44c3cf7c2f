package io.althing.feature.messaging.service;

import io.althing.feature.messaging.service.ConnectedProducers.Producer;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.model.DueChecks;
import io.althing.feature.messaging.state.model.PreparedMessage;
import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// The controller that asks producers whether to commit or roll back prepared messages that are
/// still undecided.
///
/// Only the original sender knows about a local transaction that is still open. Another producer
/// would find no result, and roll back. So the member that the sender is connected to asks it as
/// soon as a check is due. Another producer of the topic is asked only if the check has been
/// overdue for 10 s.
public final class SenderChecks implements Controller {
    private static final long PERIOD_MILLIS = 1_000;
    private static final int CHECKS_MAX = 100;

    /// How long a due check is reserved for the original sender, so that it can reconnect and its
    /// member can ask it.
    private static final long SENDER_MILLIS = 10_000;

    /// A longer gap between two reads counts as an interruption: this member had no leader, no
    /// producers or no due checks.
    private static final long INTERRUPTION_MILLIS = 5_000;

    private final ControllerContext context;
    private final ConnectedProducers connected;

    /// The position at which the next pass continues, so that messages of topics without a producer
    /// do not starve the others.
    private String nextToken = "";

    private long lastReadMillis;
    private long readingSinceMillis;

    public SenderChecks(ControllerContext context) {
        this.context = context;
        this.connected = context.provided(ConnectedProducers.class);
    }

    @Override
    public long waitMillis(long nowMillis) {
        long dueMillis = context.read(MessagingModule.MACHINE, keys -> new MessagingReader(keys).nextCheckMillis());
        return dueMillis > nowMillis || connected.all().isEmpty() ? PERIOD_MILLIS : 0;
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        return context.catchUp().handle((_, failure) -> {
            if (failure == null) {
                askDue(context.nowMillis());
            }
            return PERIOD_MILLIS;
        });
    }

    private void askDue(long nowMillis) {
        if (nowMillis - lastReadMillis > INTERRUPTION_MILLIS) {
            readingSinceMillis = nowMillis;
        }
        lastReadMillis = nowMillis;
        List<Producer> producers = connected.all();
        DueChecks due = context.read(
                MessagingModule.MACHINE,
                keys -> new MessagingReader(keys)
                        .dueChecks(nowMillis, each -> choose(producers, each) != null, nextToken, CHECKS_MAX));
        nextToken = due.nextToken();
        for (PreparedMessage prepared : due.messages()) {
            if (choose(producers, prepared) instanceof Producer asked) {
                // This write is refused if another member has already claimed the check.
                var take = new MessagingOperation.TakeCheck(prepared.id(), prepared.checks());
                Background.logFailure(context.write(MessagingModule.MACHINE, MessagingRequest.of(take))
                        .thenRun(() -> asked.ask(prepared)));
            }
        }
    }

    /// Returns the producer that this member may ask about a message now, or null if there is none.
    private @Nullable Producer choose(List<Producer> producers, PreparedMessage prepared) {
        String topic = prepared.topic();
        var senders = producers.stream()
                .filter(each -> each.clientId().equals(prepared.sender()) && each.maySend(topic))
                .toList();
        if (!senders.isEmpty()) {
            return senders.get(prepared.checks() % senders.size());
        }
        if (prepared.sender().startsWith(ConnectedProducers.GROUP)) {
            return null;
        }
        // Time during an outage does not count. After an outage, many checks are overdue although their senders are
        // alive.
        if (lastReadMillis - Math.max(prepared.checkMillis(), readingSinceMillis) < SENDER_MILLIS) {
            return null;
        }
        // Ask a different producer each time, because some producers may have no handler for checks.
        var others = producers.stream()
                .filter(each -> each.sendsTo(topic) && each.maySend(topic))
                .toList();
        return others.isEmpty() ? null : others.get(prepared.checks() % others.size());
    }
}
