package io.althing.examples;

import io.althing.client.coordination.Grant;
import io.althing.client.error.AlthingException;
import io.althing.client.error.StaleTokenException;
import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.guard.Fence;
import io.althing.client.guard.KvGuard;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.kv.Kv;
import io.althing.client.kv.Operation;
import io.althing.client.kv.Put;
import io.althing.client.kv.Result;
import java.util.List;
import java.util.Optional;

/// Keys that are read and written only by the holder of a lock.
///
/// **Reads need the fence, too.** A plain read would leave this gap:
///
/// 1. A reads that one piece is left, sends "none is left", and is paused; its session ends.
/// 2. B is granted the lock and reads that one piece is left: A's write is still in transit.
/// 3. A's write arrives. No greater token has been seen, so it is accepted: A has sold the piece.
/// 4. B writes "none is left", with a greater token: it has sold the same piece.
///
/// [#read] stores the token and reads in one transaction, so that step 3 is refused.
final class FencedKeys {
    private final KvGuard guard;
    private final Grant grant;

    FencedKeys(Kv kv, Grant grant) {
        this.guard = new KvGuard(kv);
        this.grant = grant;
    }

    /// Reads a key. After this, no earlier holder of the lock can write.
    ///
    /// @throws StaleTokenException if there was a later holder
    Optional<Bytes> read(String key) {
        Result.Found found = (Result.Found) commit(Get.key(key)).get(0);
        return found.first().map(pair -> pair.value());
    }

    /// Writes all keys or none.
    ///
    /// @throws StaleTokenException if there was a later holder; then nothing is written
    /// @throws UnknownOutcomeException if the lock was lost before the outcome could be determined
    void write(Put... puts) {
        commit(puts);
    }

    private List<Result> commit(Operation... work) {
        Fence fence = Fence.of(grant);
        try {
            return guard.commit(fence, work).await();
        } catch (UnknownOutcomeException doubt) {
            return settle(doubt, fence, work);
        }
    }

    /// Retries a transaction whose response was lost. This is safe while the lock is held, because
    /// no other client writes these keys.
    private List<Result> settle(UnknownOutcomeException doubt, Fence fence, Operation... work) {
        while (grant.isSafe()) {
            try {
                return guard.commit(fence, work).await();
            } catch (UnknownOutcomeException | UnavailableException again) {
                doubt.addSuppressed(again);
            } catch (AlthingException refusal) {
                // Only the retry was rejected. The first attempt may still have taken effect.
                doubt.addSuppressed(refusal);
                break;
            }
        }
        throw doubt;
    }
}
