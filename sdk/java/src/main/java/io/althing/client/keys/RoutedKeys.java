package io.althing.client.keys;

import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.api.v1.ReadKeysRequest;
import io.althing.api.v1.ReadKeysResponse;
import io.althing.api.v1.ShardTimestamp;
import io.althing.client.error.AlthingException;
import io.althing.client.error.UnavailableException;

/// Reads and commits sharded keys by routing each request to the cluster that owns the keys.
record RoutedKeys(ShardRouter router) implements TransactedKeys {

    @Override
    public boolean isSharded() {
        return true;
    }

    @Override
    public ReadKeysResponse read(ReadKeysRequest request, TimeLimit time) {
        if (request.getSnapshot() != 0) {
            return readAt(request, time);
        }
        ShardTimestamp now = router.timestamp();
        var page = request.getKey().isEmpty()
                ? ReadKeysResponse.getDefaultInstance()
                : readAt(request.toBuilder().setSnapshot(now.getTimestamp()).build(), time);
        return page.toBuilder()
                .setSnapshot(now.getTimestamp())
                .setTimeMillis(Math.max(now.getTimeMillis(), page.getTimeMillis()))
                .build();
    }

    private ReadKeysResponse readAt(ReadKeysRequest request, TimeLimit time) {
        for (int attempt = 0; ; attempt++) {
            ShardRouter.Route route = router.route(request.getKey(), request.getRangeEnd());
            ReadKeysResponse page;
            try {
                page = route.cluster()
                        .prepare(
                                KeyTransactionsGrpc.getReadMethod(),
                                request.toBuilder()
                                        .setRangeEnd(route.end())
                                        .setSharded(true)
                                        .build());
            } catch (AlthingException e) {
                if (!KeyFailures.has(e, "STALE_MAP")) {
                    refreshIfAway(e);
                    throw e;
                }
                router.refresh(time, attempt);
                continue;
            }
            if (!page.hasLock()) {
                return page.getNextKey().isEmpty()
                        ? page.toBuilder().setNextKey(route.next()).build()
                        : page;
            }
            if (!router.resolve(route.cluster(), page.getLock()) || attempt > 0) {
                time.check("it has waited for the commit of another transaction");
                time.pause(attempt);
            }
        }
    }

    /// Drops the cached shard map if a cluster is unavailable, because its keys may have been moved
    /// before it was shut down.
    private void refreshIfAway(AlthingException failure) {
        if (failure instanceof UnavailableException) {
            router.forget();
        }
    }

    @Override
    public long commit(CommitKeysRequest request, TimeLimit time) {
        try {
            return new ShardedCommit(router, request).run(time);
        } catch (AlthingException e) {
            if (KeyFailures.has(e, "STALE_MAP")) {
                router.refresh(time, Integer.MAX_VALUE);
            }
            refreshIfAway(e);
            throw e;
        }
    }
}
