/// The auto-configuration for Spring Boot: the properties `althing.*` and the beans they create.
/// The implementations of the beans are in the other packages.
@NullMarked
package io.althing.spring.boot;

import org.jspecify.annotations.NullMarked;
