package io.althing.feature.kubernetes.state;

import io.althing.store.data.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The encoded content of an object, as a write stores it.
///
/// @param apiVersion the API version of the JSON
/// @param json the object without its `resourceVersion`. For an encrypted object, only the metadata
///     that controllers need
/// @param sealed the encrypted object; null if it is not encrypted
/// @param isDeleting whether the object has a `deletionTimestamp`; such a write is accepted even
///     when the store is full. It is false for a write that makes a deleting object larger, except
///     for a Namespace
/// @param claims the unique values that the object holds, such as `port/30001`
public record ObjectContent(
        String apiVersion,
        Bytes json,
        @Nullable Sealed sealed,
        boolean isDeleting,
        List<String> claims,
        ObjectLinks links) {
    /// The JSON of a whole object, encrypted with a data key.
    ///
    /// @param masterKey the name of the master key
    /// @param dataKey the data key, encrypted with the master key
    public record Sealed(String masterKey, Bytes dataKey, Bytes cipherText) {}

    public int sizeBytes() {
        return json.length() + (sealed == null ? 0 : sealed.cipherText.length());
    }
}
