package io.althing.client.keys;

import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.ReadKeysRequest;
import io.althing.api.v1.ReadKeysResponse;

/// The ordinary or the sharded keys, as transactions read and commit them.

interface TransactedKeys {
    boolean isSharded();

    /// Reads a page. A request without a snapshot takes one, and one without a key only does that.
    ReadKeysResponse read(ReadKeysRequest request, TimeLimit time);

    /// Returns the revision or timestamp of the commit.
    ///
    /// @throws AlthingException that is an [UnknownOutcomeException] if it may have committed
    long commit(CommitKeysRequest request, TimeLimit time);
}
