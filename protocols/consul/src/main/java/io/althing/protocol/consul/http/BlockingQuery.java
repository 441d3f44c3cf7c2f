package io.althing.protocol.consul.http;

import io.althing.platform.state.TypedStateMachine;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// Describes a read for which the client can wait until the result changes. [ApiCall#answer]
/// executes it.
///
/// @param range returns the keys to watch, which are those whose changes can affect the result. The
///     range may depend on the state, provided that a key in it changes whenever the range changes
/// @param index returns the revision at which the result last changed, or 0 if there is none. The
///     result must not change while the index stays the same. It is called more often than `read`,
///     so it should be cheap
/// @param read builds the response, usually with [ApiCall#json]. It may throw an [ApiException]. An
///     error with the status 404 is sent with the index, so that a client can wait for a missing
///     key
/// @param showsRevision tests whether a caller may see the value of `index`. Other callers get a
///     [ContentIndex], and wait until the part of the result that they may read changes
public record BlockingQuery(
        TypedStateMachine<?> stateMachine,
        Function<KeyspaceView, KeyRange> range,
        ToLongFunction<KeyspaceView> index,
        Function<KeyspaceView, ApiResponse> read,
        Predicate<ReadPermissions> showsRevision) {

    /// Creates a query whose revision needs [ReadPermissions#seesRevisionOf] for all but keys.
    public BlockingQuery(
            TypedStateMachine<?> stateMachine,
            Function<KeyspaceView, KeyRange> range,
            ToLongFunction<KeyspaceView> index,
            Function<KeyspaceView, ApiResponse> read) {
        this(
                stateMachine,
                range,
                index,
                read,
                permissions -> permissions.seesRevisionOf("service/", "node/", "session/", "query/"));
    }
    /// Creates a query with a fixed range of keys.
    public BlockingQuery(
            TypedStateMachine<?> stateMachine,
            KeyRange range,
            ToLongFunction<KeyspaceView> index,
            Function<KeyspaceView, ApiResponse> read) {
        this(stateMachine, _ -> range, index, read);
    }

    /// Returns this query with another rule for [#showsRevision()].
    public BlockingQuery showingRevisionIf(Predicate<ReadPermissions> rule) {
        return new BlockingQuery(stateMachine, range, index, read, rule);
    }
}
