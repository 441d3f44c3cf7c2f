package io.althing.cli;

import com.google.protobuf.Message;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/// Stands between a client and a member. It records the messages of one method and can change its
/// responses.
abstract class MessageProxy implements AutoCloseable {
    final List<Message> requests = new CopyOnWriteArrayList<>();

    /// The member's responses, without the change.
    final List<Message> responses = new CopyOnWriteArrayList<>();

    private volatile UnaryOperator<Message> change = UnaryOperator.identity();

    abstract String endpoint();

    final void changeResponses(UnaryOperator<Message> other) {
        change = other;
    }

    /// Records a response, and returns what the client gets for it.
    final Message pass(Message response) {
        responses.add(response);
        return change.apply(response);
    }

    @Override
    public abstract void close();
}
