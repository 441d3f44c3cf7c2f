/// Reports the failures of work whose result no caller waits for.
@NullMarked
package io.althing.platform.concurrent;

import org.jspecify.annotations.NullMarked;
