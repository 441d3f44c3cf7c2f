package io.althing.feature.kubernetes.state;

import io.althing.store.data.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a write stores.
///
/// @param apiVersion the version that the JSON has
/// @param json the object without its `resourceVersion`. With `sealed`, only the metadata that controllers need
/// @param isDeleting whether the object has a `deletionTimestamp`, so that a full store takes the write. It is
///     false if such an object grows, except for a Namespace
/// @param claims names that no other object may have, such as `port/30001`
public record ObjectContent(
        String apiVersion, Bytes json, @Nullable Sealed sealed, boolean isDeleting, List<String> claims) {
    /// The JSON of a whole object, encrypted with a data key.
    ///
    /// @param dataKey encrypted with the master key of that name
    public record Sealed(String masterKey, Bytes dataKey, Bytes cipherText) {}

    public int sizeBytes() {
        return json.length() + (sealed == null ? 0 : sealed.cipherText.length());
    }
}
