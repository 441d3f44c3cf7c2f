package io.althing.feature.messaging.service;

import io.althing.feature.messaging.state.model.PreparedMessage;
import java.util.List;
import java.util.function.Supplier;

/// The producers that are connected to one member, and that [SenderChecks] can ask. Any thread.
public final class ConnectedProducers {
    /// Begins the id that all producers of a group have. Only they are asked about the messages of one of them.
    public static final String GROUP = "producer-group:";

    /// A client that can be asked about prepared messages. No method may block.
    public interface Producer {
        String clientId();

        /// Returns whether the client has the permission to send to a topic.
        boolean maySend(String topic);

        /// Returns whether the client has said that it sends to a topic.
        boolean sendsTo(String topic);

        /// Asks the client to commit a message or to roll it back.
        void ask(PreparedMessage prepared);
    }

    private volatile Supplier<List<Producer>> source = List::of;

    /// Sets where the producers are found: in the protocol that has their connections.
    public void findIn(Supplier<List<Producer>> connections) {
        source = connections;
    }

    List<Producer> all() {
        return source.get();
    }
}
