/// Carries the current transaction to other services, over each client and server that an
/// application may have. See [io.althing.spring.transaction.CurrentTransaction].
@NullMarked
package io.althing.spring.propagation;

import org.jspecify.annotations.NullMarked;
