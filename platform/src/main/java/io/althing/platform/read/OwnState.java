package io.althing.platform.read;

import io.althing.node.Member;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.store.engine.EngineClosedException;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.VersionCompactedException;
import java.util.function.Function;
import java.util.function.Supplier;

/// Reads the latest state that a member has applied.
public final class OwnState {
    private OwnState() {}

    /// Reads on this thread, and checks no permission.
    ///
    /// @param read is called again with a later state if a compaction has overtaken it
    /// @throws RequestException with `UNAVAILABLE` while the store is closed
    public static <T> T read(Member member, int stateMachine, Function<KeyspaceView, T> read) {
        return read(() -> read.apply(member.store().keys(stateMachine)));
    }

    /// The same for a function that takes its views from the store itself.
    public static <T> T read(Supplier<T> read) {
        while (true) {
            try {
                return read.get();
            } catch (VersionCompactedException _) {
                // There is a later state.
            } catch (EngineClosedException _) {
                throw new RequestException(
                        ErrorKind.UNAVAILABLE, "althing: this member stops or installs a snapshot: try again");
            }
        }
    }
}
