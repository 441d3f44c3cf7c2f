package io.althing.feature.config.state.model;

import io.althing.store.data.Bytes;

/// A key that encrypts the secrets of one namespace. It is itself encrypted with a master key,
/// which the cluster never stores.
///
/// @param number the number of the key within the namespace, counted from 1; each encrypted secret
///     contains the number of its key
/// @param masterKey the name of the master key
/// @param wrapped the encrypted key
public record DataKey(long number, String masterKey, Bytes wrapped) {}
