package io.althing.platform.secret;

import io.althing.store.data.Bytes;

/// A data key as a feature stores it. Only the right master key can decrypt it, so it also serves
/// as the cluster's fingerprint of that master key.
///
/// @param feature the name of the feature that stores the data key
/// @param masterKey the name of the master key
/// @param wrapped the data key, encrypted with the master key
public record StoredDataKey(String feature, String masterKey, Bytes wrapped) {
    /// The number of rows that a feature examines when it lists its data keys.
    public static final int ROWS_MAX = 256;
}
