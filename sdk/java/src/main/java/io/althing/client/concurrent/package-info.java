/// Reports the failures of work whose result no caller waits for. Internal: applications do not use it.
@NullMarked
package io.althing.client.concurrent;

import org.jspecify.annotations.NullMarked;
