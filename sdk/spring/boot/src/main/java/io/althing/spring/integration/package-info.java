/// Locks for Spring Integration. Loaded only if it is on the class path.
@NullMarked
package io.althing.spring.integration;

import org.jspecify.annotations.NullMarked;
