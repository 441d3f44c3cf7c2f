package io.althing.protocol.rocketmq.client;

import apache.rocketmq.v2.RecoverOrphanedTransactionCommand;
import apache.rocketmq.v2.SystemProperties;
import apache.rocketmq.v2.TelemetryCommand;
import io.althing.feature.messaging.service.ConnectedProducers;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.model.PreparedMessage;
import io.althing.protocol.rocketmq.wire.MessageCodec;

/// A connected gRPC producer, which the server asks over its telemetry stream for the outcome of
/// transactional messages.
record TransactionProducer(ClientCall client, ConnectedClient session, MessagingAccess access)
        implements ConnectedProducers.Producer {
    @Override
    public String clientId() {
        return client.clientId();
    }

    @Override
    public boolean maySend(String topic) {
        return access.mayWrite(client.caller(), topic);
    }

    @Override
    public boolean sendsTo(String topic) {
        return session.sendsTo(topic);
    }

    @Override
    public void ask(PreparedMessage prepared) {
        var message =
                MessageCodec.write(session.nameOf(prepared.topic()), prepared.message(), SystemProperties.newBuilder());
        session.send(TelemetryCommand.newBuilder()
                .setRecoverOrphanedTransactionCommand(RecoverOrphanedTransactionCommand.newBuilder()
                        .setTransactionId(prepared.id())
                        .setMessage(message))
                .build());
    }
}
