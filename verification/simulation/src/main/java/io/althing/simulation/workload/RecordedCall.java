package io.althing.simulation.workload;

import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangeQuery;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One request of a client and its outcome.
public final class RecordedCall {
    /// The consistency that the response must have.
    public enum Kind {
        WRITE,
        LINEARIZABLE_READ,
        LOCAL_READ
    }

    /// The outcome as far as the client knows.
    public enum Ending {
        ANSWERED,
        /// The request was rejected, and certainly had no effect.
        REFUSED,
        /// The client does not know whether the request took effect.
        UNKNOWN
    }

    public final int client;
    public final Kind kind;

    /// The command of a write, or null for a read. A read has a `query` instead.
    public final @Nullable Command command;

    public final @Nullable RangeQuery query;

    /// The values that this call may write. No other call writes the same values.
    public final List<String> values;

    /// The lowest revision that the response may have: the greatest revision that any client had
    /// received when the call began. For a local read, only responses from the same member count.
    public final long floorRevision;

    public final long begunNanos;
    private long endedNanos = Long.MAX_VALUE;
    private Ending ending = Ending.UNKNOWN;
    private boolean isOver;
    private @Nullable CommandResult commandResult;

    public RecordedCall(
            int client,
            Kind kind,
            @Nullable Command command,
            @Nullable RangeQuery query,
            List<String> values,
            long floorRevision,
            long begunNanos) {
        this.client = client;
        this.kind = kind;
        this.command = command;
        this.query = query;
        this.values = values;
        this.floorRevision = floorRevision;
        this.begunNanos = begunNanos;
    }

    public void end(Ending how, @Nullable CommandResult answer, long atNanos) {
        ending = how;
        commandResult = answer;
        isOver = true;
        if (how == Ending.ANSWERED) {
            endedNanos = atNanos;
        }
    }

    public boolean isOver() {
        return isOver;
    }

    public Ending ending() {
        return ending;
    }

    /// Returns the response, or null if there was none.
    public @Nullable CommandResult result() {
        return commandResult;
    }

    /// Returns the time at which the response arrived, or `Long.MAX_VALUE` if there was none.
    public long endedNanos() {
        return endedNanos;
    }

    /// Describes the request.
    public String words() {
        return RequestText.of(command, query) + (kind == Kind.LOCAL_READ ? ", as far as you know" : "");
    }

    @Override
    public String toString() {
        return "client " + client + " asks to " + words() + " (knowing " + floorRevision + ") and hears "
                + (commandResult == null ? ending : RequestText.of(commandResult));
    }
}
