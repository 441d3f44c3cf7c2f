package io.althing.platform.encoding;

import org.jspecify.annotations.Nullable;

/// Takes the records of one class apart and creates them. It is public only because [RecordAccessors]
/// implements it in the package of each record.
public interface RecordAccess {
    /// Returns the components in the order of their declaration.
    @Nullable
    Object[] componentsOf(Object record);

    Object create(@Nullable Object[] components);
}
