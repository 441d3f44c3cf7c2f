package io.althing.platform.encoding;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Sets the name under which an enum constant, or a record of a sealed interface, is stored. The
/// stored tag is a checksum of that name. After a renaming, put the old name here to keep stored
/// data readable. Also use this annotation if two names happen to have the same tag.
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.TYPE})
public @interface StoredAs {
    String value();
}
