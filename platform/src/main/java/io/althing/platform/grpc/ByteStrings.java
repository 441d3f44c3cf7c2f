package io.althing.platform.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.althing.store.data.Bytes;

/// Converts between the store's [Bytes] and protobuf's [ByteString].
public final class ByteStrings {
    private ByteStrings() {}

    public static Bytes toBytes(ByteString value) {
        return Bytes.wrap(value.toByteArray());
    }

    /// Converts without copying, which is safe because both types are immutable.
    public static ByteString toByteString(Bytes value) {
        return UnsafeByteOperations.unsafeWrap(value.array());
    }
}
