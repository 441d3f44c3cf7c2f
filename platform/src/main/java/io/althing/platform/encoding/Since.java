package io.althing.platform.encoding;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Declares the feature level that added a stored field, an enum constant, or a record of a sealed
/// interface, such as an operation. A feature level is a version of the stored format. Elements
/// without this annotation exist since the first level.
///
/// A request that uses the element is proposed only when all members support that level. A field
/// counts as used unless it has its default value: null, zero, false or empty.
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD, ElementType.TYPE})
public @interface Since {
    /// Returns the feature level; see [io.althing.store.cluster.FeatureLevel].
    int value();
}
