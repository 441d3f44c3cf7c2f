package io.althing.platform.encoding;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// The name from which the tag of an enum constant, or of a record of a sealed interface, is derived
/// instead of its own. It keeps stored data readable after a renaming, and separates two names that
/// have the same tag.
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.TYPE})
public @interface StoredAs {
    String value();
}
