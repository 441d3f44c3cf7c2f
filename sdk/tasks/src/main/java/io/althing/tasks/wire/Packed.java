package io.althing.tasks.wire;

import io.althing.tasks.ownership.OwnedKey;
import java.util.List;

/// The serialised value of an object. It contains either the bytes themselves, or the node and file
/// where the bytes are stored.
///
/// @param nested the objects that the value refers to; they are kept alive as long as this object
public record Packed(Format format, byte[] bytes, String node, String file, long sizeBytes, List<OwnedKey> nested) {
    /// The meaning of the bytes: a plain byte array (`BYTES`), a serialised object (`OBJECT`), or
    /// an error (`FAILURE`).
    public enum Format {
        BYTES,
        OBJECT,
        FAILURE
    }

    /// Returns a value that contains its bytes directly, rather than in a file.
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
