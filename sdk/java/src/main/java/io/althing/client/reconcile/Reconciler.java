package io.althing.client.reconcile;

import io.althing.client.kv.Bytes;
import io.althing.client.kv.Result;
import java.time.Duration;

/// Compares what one key asks for with what is, and acts on the difference. It is not told what has
/// changed, so a call too many does no harm. A [ReconcileLoop] runs it.
@FunctionalInterface
public interface Reconciler {
    /// One call of a reconciler.
    interface Pass {
        /// Notes an own write, and returns it. All later passes, of any key, find it in the informers.
        <R extends Result> R wrote(R result);

        /// Asks for another pass after a delay, even if nothing changes.
        void repeatAfter(Duration delay);
    }

    /// Reconciles a key, which may have been deleted. Calls for one key do not overlap.
    ///
    /// @throws Exception to be called again, later after each failure
    void reconcile(Bytes key, Pass pass) throws Exception;
}
