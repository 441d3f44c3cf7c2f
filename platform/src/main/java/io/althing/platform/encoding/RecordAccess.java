package io.althing.platform.encoding;

import org.jspecify.annotations.Nullable;

/// Reads the components of the records of one class, and creates such records. Not for use by
/// plug-ins: it is public only because [RecordAccessors] generates an implementation in the package
/// of each record.
public interface RecordAccess {
    /// Returns the components in the order of their declaration.
    @Nullable
    Object[] componentsOf(Object record);

    Object create(@Nullable Object[] components);
}
