package io.althing.client.rpc;

import io.grpc.ClientCall;

/// A stream to one member. One thread at a time may send; any thread may end the stream.
///
/// @param <Q> type of the messages sent
public final class OpenStream<Q> {
    private final ClientCall<Q, ?> call;
    private final MemberChannel memberChannel;
    private final String token;
    private volatile boolean isEnded;

    OpenStream(ClientCall<Q, ?> call, MemberChannel memberChannel, String token) {
        this.call = call;
        this.memberChannel = memberChannel;
        this.token = token;
    }

    /// Sends a message. Does nothing if the stream has ended; its listener is called soon after.
    public void send(Q message) {
        if (!isEnded) {
            call.sendMessage(message);
        }
    }

    /// Ends the sending side.
    public void finish() {
        if (!isEnded) {
            call.halfClose();
        }
    }

    /// Allows the member to deliver `count` more messages to the listener.
    public void request(int count) {
        call.request(count);
    }

    /// Cancels the stream. `why` becomes the description of the cancellation.
    public void end(String why) {
        isEnded = true;
        call.cancel(why, null);
    }

    MemberChannel member() {
        return memberChannel;
    }

    String token() {
        return token;
    }
}
