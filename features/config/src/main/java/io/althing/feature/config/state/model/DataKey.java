package io.althing.feature.config.state.model;

import io.althing.store.data.Bytes;

/// A key that encrypts secrets of one namespace. It is itself encrypted with a master key, which
/// the cluster never stores.
///
/// @param number from 1 on; secrets name it
/// @param masterKey the name of the master key
/// @param wrapped the encrypted key
public record DataKey(long number, String masterKey, Bytes wrapped) {}
