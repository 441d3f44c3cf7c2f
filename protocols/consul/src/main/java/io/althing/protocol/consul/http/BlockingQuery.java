package io.althing.protocol.consul.http;

import io.althing.platform.state.TypedStateMachine;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// A read whose client can wait until the result changes: see [ApiCall#answer].
///
/// @param range the keys whose changes can change the result. The range may depend on the state, if a
///     key in it changes whenever the range does
/// @param index the revision of the last change of the result, 0 for none. Called more often than
///     `read`, so it should cost little. While it stays the same, so does the result
/// @param read the result: [ApiCall#json], or another response. May throw an [ApiException], which
///     its client receives with the index; a client that waits for a missing key gets it at its
///     timeout
public record BlockingQuery(
        TypedStateMachine<?> stateMachine,
        Function<KeyspaceView, KeyRange> range,
        ToLongFunction<KeyspaceView> index,
        Function<KeyspaceView, ApiResponse> read) {
    /// With a range that is always the same.
    public BlockingQuery(
            TypedStateMachine<?> stateMachine,
            KeyRange range,
            ToLongFunction<KeyspaceView> index,
            Function<KeyspaceView, ApiResponse> read) {
        this(stateMachine, _ -> range, index, read);
    }
}
