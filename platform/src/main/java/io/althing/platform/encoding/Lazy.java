package io.althing.platform.encoding;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a `List` of large elements, of which a reader often needs only a few. The decoded list decodes
/// an element each time it is read, so the record's constructor must not copy it.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Lazy {}
