package io.althing.protocol.rocketmq.client;

import apache.rocketmq.v2.RecoverOrphanedTransactionCommand;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SystemProperties;
import apache.rocketmq.v2.TelemetryCommand;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.model.PreparedMessage;
import io.althing.protocol.rocketmq.wire.MessageCodec;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.data.Bytes;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/// Asks producers about transactional messages whose sender has not decided.
///
/// Only the sender knows of a local transaction that is still open: another producer would find no
/// result, and roll back. So the member that the sender is connected to asks it as soon as a check
/// is due. Another producer of the topic is asked only if no member has done that for some time.
public final class TransactionChecks {
    private static final int CHECKS_MAX = 100;

    /// For the sender to connect again, and for its member to ask it.
    private static final long SENDER_MILLIS = 10_000;

    /// A longer time between two reads means that this member had no leader or no producers.
    private static final long INTERRUPTION_MILLIS = 5_000;

    private final MessagingAccess access;
    private final ClientSessions sessions;
    private final InstantSource clock;

    /// Where the next run continues: messages of topics without a producer must not hide the others.
    private volatile Bytes next = Bytes.EMPTY;

    /// The lock of this object guards both times.
    private long lastReadMillis;

    private long readingSinceMillis;

    public TransactionChecks(MessagingAccess access, ClientSessions sessions, InstantSource clock) {
        this.access = access;
        this.sessions = sessions;
        this.clock = clock;
    }

    /// Cheap if there is nothing to do.
    public void run() {
        if (!sessions.hasProducers()) {
            return;
        }
        access.read(Caller.of(User.ROOT), reader -> {
                    long nowMillis = clock.millis();
                    noteRead(nowMillis);
                    return reader.prepared().dueChecks(nowMillis, each -> producer(each) != null, next, CHECKS_MAX);
                })
                .thenAccept(due -> {
                    next = due.next();
                    due.messages().forEach(this::ask);
                });
    }

    private synchronized void noteRead(long nowMillis) {
        if (nowMillis - lastReadMillis > INTERRUPTION_MILLIS) {
            readingSinceMillis = nowMillis;
        }
        lastReadMillis = nowMillis;
    }

    /// An outage does not count: after it, many checks are overdue although their senders are alive.
    private synchronized boolean isSenderGone(PreparedMessage prepared) {
        return lastReadMillis - Math.max(prepared.checkMillis(), readingSinceMillis) >= SENDER_MILLIS;
    }

    /// Returns the client that this member may ask now; null if there is none.
    private @Nullable ClientSession producer(PreparedMessage prepared) {
        var sender = sessions.sender(prepared.sender(), prepared.topic());
        if (sender != null || !isSenderGone(prepared)) {
            return sender;
        }
        // Each time another producer, as some of them may have no program for checks.
        var producers = sessions.producers(prepared.topic());
        return producers.isEmpty() ? null : producers.get(prepared.checks() % producers.size());
    }

    private void ask(PreparedMessage prepared) {
        var asked = producer(prepared);
        if (asked == null) {
            return;
        }
        // Refused if another member asks.
        access.sendAsMember(new MessagingOperation.TakeCheck(prepared.id(), prepared.checks()))
                .thenAccept(_ -> asked.send(TelemetryCommand.newBuilder()
                        .setRecoverOrphanedTransactionCommand(command(asked, prepared))
                        .build()));
    }

    private static RecoverOrphanedTransactionCommand command(ClientSession producer, PreparedMessage prepared) {
        Resource topic = producer.nameOf(prepared.topic());
        return RecoverOrphanedTransactionCommand.newBuilder()
                .setTransactionId(prepared.id())
                .setMessage(MessageCodec.write(topic, prepared.message(), SystemProperties.newBuilder()))
                .build();
    }
}
