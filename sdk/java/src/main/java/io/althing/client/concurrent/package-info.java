/// Reports the failures of work whose result nobody waits for. Internal: applications do not use it.
@NullMarked
package io.althing.client.concurrent;

import org.jspecify.annotations.NullMarked;
