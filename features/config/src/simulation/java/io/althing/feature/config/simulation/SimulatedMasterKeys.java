package io.althing.feature.config.simulation;

import io.althing.feature.config.state.model.DataKey;
import io.althing.platform.secret.MasterKeys;
import io.althing.store.data.Bytes;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Fake master keys whose current key changes every three seconds.
///
/// @param clock returns the time in milliseconds
/// @param isFailing returns whether the next use of a key fails
record SimulatedMasterKeys(LongSupplier clock, BooleanSupplier isFailing) implements MasterKeys {
    private static final long CHANGE_MILLIS = 3_000;

    @Override
    public String current() {
        return Long.toString(clock.getAsLong() / CHANGE_MILLIS);
    }

    @Override
    public byte[] wrap(String masterKey, byte[] dataKey) throws IOException {
        if (isFailing.getAsBoolean()) {
            throw new IOException("there is no connection to the master keys");
        }
        return flip(masterKey, dataKey);
    }

    @Override
    public byte[] unwrap(String masterKey, byte[] wrapped) throws IOException {
        return wrap(masterKey, wrapped);
    }

    /// Returns the decrypted bytes of a data key.
    static Bytes clear(DataKey key) {
        return Bytes.wrap(flip(key.masterKey(), key.wrapped().array()));
    }

    private static byte[] flip(String masterKey, byte[] key) {
        byte[] flipped = key.clone();
        flipped[0] ^= (byte) Long.parseLong(masterKey);
        return flipped;
    }
}
