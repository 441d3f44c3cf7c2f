package io.althing.platform.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.althing.store.data.Bytes;

/// Conversion between the store's bytes and protobuf's.
public final class ByteStrings {
    private ByteStrings() {}

    public static Bytes toBytes(ByteString value) {
        return Bytes.wrap(value.toByteArray());
    }

    /// Shares the array: both sides are immutable.
    public static ByteString toByteString(Bytes value) {
        return UnsafeByteOperations.unsafeWrap(value.array());
    }
}
