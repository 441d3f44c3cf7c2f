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

/// Asks producers about prepared messages whose sender has not decided.
///
/// Only the sender knows of a local transaction that is still open: another producer would find no
/// result, and roll back. So the member that the sender is connected to asks it as soon as a check
/// is due. Another producer of the topic is asked only if no member has done that for some time.
public final class SenderChecks implements Controller {
    private static final long PERIOD_MILLIS = 1_000;
    private static final int CHECKS_MAX = 100;

    /// For the sender to connect again, and for its member to ask it.
    private static final long SENDER_MILLIS = 10_000;

    /// A longer time between two reads means that this member had no leader, producers or due checks.
    private static final long INTERRUPTION_MILLIS = 5_000;

    private final ControllerContext context;
    private final ConnectedProducers connected;

    /// Where the next pass continues: messages of topics without a producer must not hide the others.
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
                // This is refused if another member asks.
                var take = new MessagingOperation.TakeCheck(prepared.id(), prepared.checks());
                Background.logFailure(context.write(MessagingModule.MACHINE, MessagingRequest.of(take))
                        .thenRun(() -> asked.ask(prepared)));
            }
        }
    }

    /// Returns the client that this member may ask now; null if there is none.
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
        // An outage does not count: after it, many checks are overdue although their senders are alive.
        if (lastReadMillis - Math.max(prepared.checkMillis(), readingSinceMillis) < SENDER_MILLIS) {
            return null;
        }
        // Each check goes to another producer, as some of them may have no program for checks.
        var others = producers.stream()
                .filter(each -> each.sendsTo(topic) && each.maySend(topic))
                .toList();
        return others.isEmpty() ? null : others.get(prepared.checks() % others.size());
    }
}
