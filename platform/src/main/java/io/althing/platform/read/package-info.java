/// How services and protocols reach the state of a feature: writes, reads with a declared
/// permission, and subscriptions.
@NullMarked
package io.althing.platform.read;

import org.jspecify.annotations.NullMarked;
