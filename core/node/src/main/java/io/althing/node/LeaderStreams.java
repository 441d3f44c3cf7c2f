package io.althing.node;

import java.util.function.UnaryOperator;

/// Streams of messages between a follower and the leader. With them, any member can serve a
/// client's stream whose work only the leader does. They use the connections between members, so
/// the leader trusts the follower to have authorised the client. Thread-safe.
///
/// Messages arrive in order and without gaps. A stream closes at both members when a message is
/// lost, when the leader changes, and when one side sends nothing for 10 s. There is no flow
/// control, so both sides must bound what they send.
public interface LeaderStreams {
    /// One direction of a stream. Its methods must not block.
    interface Sink {
        void send(byte[] message);

        /// Closes the stream in both directions.
        void close();
    }

    /// Opens a stream to the leader, and returns the sink for its requests.
    ///
    /// @param module the number of the state machine whose feature serves the stream
    Sink open(int module, Sink responses);

    /// Accepts the streams of a feature.
    ///
    /// @param acceptor gets the sink for a stream's responses, and returns the sink for its requests
    void serve(int module, UnaryOperator<Sink> acceptor);
}
