package io.althing.client.keys;

import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.ReadKeysRequest;
import io.althing.api.v1.ReadKeysResponse;

/// The keyspace, ordinary or sharded, that a transaction reads from and commits to.
interface TransactedKeys {
    boolean isSharded();

    /// Reads one page of keys. If the request has no snapshot, a new one is taken. A request
    /// without a key only takes the snapshot.
    ReadKeysResponse read(ReadKeysRequest request, TimeLimit time);

    /// Commits, and returns the revision or timestamp of the commit.
    ///
    /// @throws AlthingException if the commit fails; an [UnknownOutcomeException] means that it may
    ///     have succeeded
    long commit(CommitKeysRequest request, TimeLimit time);
}
