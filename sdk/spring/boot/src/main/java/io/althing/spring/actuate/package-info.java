/// Health, metrics and an endpoint with the held locks. Loaded only if Spring Boot's modules for
/// them are on the class path.
@NullMarked
package io.althing.spring.actuate;

import org.jspecify.annotations.NullMarked;
