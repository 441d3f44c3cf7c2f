package io.althing.chaos.lock;

import io.althing.client.Althing;
import io.althing.client.coordination.Grant;
import io.althing.client.guard.Fence;
import io.althing.client.guard.KvGuard;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Put;
import java.util.Optional;

/// A lock-protected number that is stored as a key in the cluster itself.
record ProtectedKey(Althing althing, boolean isFenced) implements ProtectedResource {
    private static String key(Grant grant) {
        return "resource/" + grant.names().get(0);
    }

    @Override
    public long read(Grant grant) {
        Optional<KeyValue> found = isFenced
                ? new KvGuard(althing.kv()).read(Fence.of(grant), key(grant)).await()
                : althing.kv().get(key(grant)).await();
        return found.map(pair -> pair.value().asLong()).orElse(0L);
    }

    @Override
    public void write(Grant grant, long number, boolean isSafe) {
        Put put = Put.of(Bytes.of(key(grant)), Bytes.of(number));
        if (isFenced) {
            new KvGuard(althing.kv()).commit(Fence.of(grant), put).await();
        } else {
            althing.kv().put(put).await();
        }
    }
}
