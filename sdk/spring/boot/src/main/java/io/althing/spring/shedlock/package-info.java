/// Locks for ShedLock. Loaded only if it is on the class path.
@NullMarked
package io.althing.spring.shedlock;

import org.jspecify.annotations.NullMarked;
