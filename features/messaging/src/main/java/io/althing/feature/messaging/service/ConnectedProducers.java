package io.althing.feature.messaging.service;

import io.althing.feature.messaging.state.model.PreparedMessage;
import java.util.List;
import java.util.function.Supplier;

/// The producers that are connected to one member, which [SenderChecks] can ask about undecided
/// transactional messages. Thread-safe.
public final class ConnectedProducers {
    /// The prefix of a client id that all producers of a producer group share. Only producers with
    /// the same id are asked about a message that was prepared under such an id.
    public static final String GROUP = "producer-group:";

    /// A client that can be asked about prepared messages. No method may block.
    public interface Producer {
        String clientId();

        /// Returns whether the client has the permission to send to a topic.
        boolean maySend(String topic);

        /// Returns whether the client has announced that it sends to a topic.
        boolean sendsTo(String topic);

        /// Asks the client to commit a message or to roll it back.
        void ask(PreparedMessage prepared);
    }

    private volatile Supplier<List<Producer>> source = List::of;

    /// Sets the function that lists the connected producers. The protocol that holds their
    /// connections calls this.
    public void findIn(Supplier<List<Producer>> connections) {
        source = connections;
    }

    List<Producer> all() {
        return source.get();
    }
}
