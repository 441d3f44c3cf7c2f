package io.althing.protocol.rocketmq.client;

import apache.rocketmq.v2.RecoverOrphanedTransactionCommand;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SystemProperties;
import apache.rocketmq.v2.TelemetryCommand;
import io.althing.messaging.MessagingOperation;
import io.althing.messaging.model.PreparedMessage;
import io.althing.protocol.messaging.MessagingAccess;
import io.althing.protocol.rocketmq.wire.MessageCodec;
import io.althing.store.data.Bytes;
import java.time.InstantSource;

/// Asks producers about transactional messages whose sender has not decided. Any producer of the same
/// topic can know the outcome; the member that it is connected to asks it.
public final class TransactionChecks {
    private static final int CHECKS_MAX = 100;

    private final MessagingAccess access;
    private final ClientSessions sessions;
    private final InstantSource clock;

    /// Where the next run continues: messages of topics without a producer must not hide the others.
    private volatile Bytes next = Bytes.EMPTY;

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
        access.readOwnState(reader -> reader.prepared()
                        .dueChecks(
                                clock.millis(),
                                topic -> !sessions.producers(topic).isEmpty(),
                                next,
                                CHECKS_MAX))
                .thenAccept(due -> {
                    next = due.next();
                    due.messages().forEach(this::ask);
                });
    }

    /// Each time another producer, as some of them may have no program for checks.
    private void ask(PreparedMessage prepared) {
        var producers = sessions.producers(prepared.topic());
        if (producers.isEmpty()) {
            return;
        }
        var asked = producers.get(prepared.checks() % producers.size());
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
