package io.althing.client.reconcile;

import io.althing.client.kv.Bytes;
import io.althing.client.kv.Result;
import java.time.Duration;

/// Compares the desired state that one key describes with the actual state, and corrects the
/// difference. A reconciler is not told what has changed, so an extra call must be harmless. A
/// [ReconcileLoop] runs it.
@FunctionalInterface
public interface Reconciler {
    /// The context of one call of a reconciler.
    interface Pass {
        /// Reports a write that this call has made, and returns `result` unchanged. All later
        /// calls, for any key, will see the write in the informers.
        <R extends Result> R wrote(R result);

        /// Asks for another pass after a delay, even if nothing changes.
        void repeatAfter(Duration delay);
    }

    /// Reconciles a key, which may have been deleted. Calls for one key do not overlap.
    ///
    /// @throws Exception to have the call retried, with a delay that grows after each failure
    void reconcile(Bytes key, Pass pass) throws Exception;
}
