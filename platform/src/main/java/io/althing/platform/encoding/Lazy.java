package io.althing.platform.encoding;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a `List` field whose elements are decoded only when they are read. Use it for large
/// elements of which a reader often needs only a few. An element is decoded again at each access.
/// The record's constructor must not copy the list, because that would decode all elements.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Lazy {}
