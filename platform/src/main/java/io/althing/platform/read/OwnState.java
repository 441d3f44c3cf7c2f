package io.althing.platform.read;

import io.althing.node.Member;
import io.althing.platform.error.ErrorKind;
import io.althing.store.engine.EngineClosedException;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.VersionCompactedException;
import java.util.function.Function;
import java.util.function.Supplier;

/// Reads a member's local state, which is the latest that it has applied and may be stale.
public final class OwnState {
    private OwnState() {}

    /// Reads the keyspace of a state machine on the calling thread, without checking permissions.
    ///
    /// @param read computes the result; it is called again with a newer state if a compaction
    ///     removes the state that it is reading
    /// @throws io.althing.platform.error.RequestException with `UNAVAILABLE` while the store is
    ///     closed
    public static <T> T read(Member member, int stateMachine, Function<KeyspaceView, T> read) {
        return read(() -> read.apply(member.store().keys(stateMachine)));
    }

    /// Runs a read that gets its views from the store itself, with the same retries and errors as
    /// [#read(Member, int, Function)].
    public static <T> T read(Supplier<T> read) {
        while (true) {
            try {
                return read.get();
            } catch (VersionCompactedException _) {
                // Retry with the newer state.
            } catch (EngineClosedException _) {
                throw ErrorKind.UNAVAILABLE.because(
                        "althing: this member is shutting down or installing a snapshot: try again");
            }
        }
    }
}
