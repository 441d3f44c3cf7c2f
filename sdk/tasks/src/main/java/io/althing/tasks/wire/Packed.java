package io.althing.tasks.wire;

import io.althing.tasks.ownership.OwnedKey;
import java.util.List;

/// An object in serialised form: its bytes, or the file of a node that has them.
///
/// @param nested the references inside it, which live as long as it does
public record Packed(Format format, byte[] bytes, String node, String file, long sizeBytes, List<OwnedKey> nested) {
    /// How the bytes are read. `BYTES` is a byte array as it is.
    public enum Format {
        BYTES,
        OBJECT,
        FAILURE
    }

    /// A value that carries its bytes.
    public static Packed inline(Format format, byte[] bytes, List<OwnedKey> nested) {
        return new Packed(format, bytes, "", "", bytes.length, nested);
    }

    public boolean isStored() {
        return !file.isEmpty();
    }

    public boolean isFailure() {
        return format == Format.FAILURE;
    }
}
