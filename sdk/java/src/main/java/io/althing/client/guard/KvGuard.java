package io.althing.client.guard;

import io.althing.client.error.StaleTokenException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Condition;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Kv;
import io.althing.client.kv.Operation;
import io.althing.client.kv.Put;
import io.althing.client.kv.Result;
import io.althing.client.kv.Transaction;
import io.althing.client.rpc.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Checks fencing tokens for writes to the cluster's keys. One key per lock stores the greatest
/// token seen so far. That key is checked and updated in the same transaction as the protected
/// work.
public final class KvGuard {
    private final Kv kv;
    private final String prefix;

    /// Creates a guard that stores tokens under the prefix `fences/`.
    public KvGuard(Kv kv) {
        this(kv, "fences/");
    }

    public KvGuard(Kv kv, String prefix) {
        this.kv = kv;
        this.prefix = prefix;
    }

    /// Commits operations in one transaction, unless a greater token was used for the same lock
    /// before. Completes with the result of each operation.
    ///
    /// Fails with [StaleTokenException] if there was a greater token; then nothing is written.
    ///
    /// @param work must not write the key that stores the token
    public Answer<List<Result>> commit(Fence fence, Operation... work) {
        Bytes key = Bytes.of(prefix + fence.name());
        List<Operation> all = new ArrayList<>(List.of(work));
        all.add(Put.of(key, Bytes.of(fence.token())));
        // A comparison of a value never holds for a missing key, so check that case first.
        Transaction transaction = Transaction.when(Condition.absent(key))
                .then(all)
                .otherwise(Transaction.when(Condition.valueBelow(key, Bytes.of(fence.token() + 1)))
                        .then(all)
                        .otherwise(Get.key(key)));
        return kv.commit(transaction).map(committed -> results(committed, work.length, fence));
    }

    /// Reads keys and stores the fence's token in one transaction, so this method is also a write.
    /// Afterwards, no guarded write of an earlier holder can take effect. The result therefore
    /// stays valid for changes that you make through [#commit].
    ///
    /// Fails with [StaleTokenException] if a greater token was used before.
    public Answer<Result.Found> read(Fence fence, Get get) {
        return commit(fence, get).map(results -> (Result.Found) results.get(0));
    }

    /// Reads one key as [#read(Fence, Get)] does.
    public Answer<Optional<KeyValue>> read(Fence fence, String key) {
        return read(fence, Get.key(key)).map(Result.Found::first);
    }

    private static List<Result> results(Result.Committed outer, int count, Fence fence) {
        Result.Committed taken =
                outer.isHeld() ? outer : (Result.Committed) outer.results().get(0);
        if (taken.isHeld()) {
            return taken.results().subList(0, count);
        }
        long seen = taken.found(0).first().orElseThrow().value().asLong();
        throw new StaleTokenException(
                "token " + fence.token() + " of lock '" + fence.name() + "' is stale: " + seen
                        + " has been seen; acquire it again",
                null);
    }
}
