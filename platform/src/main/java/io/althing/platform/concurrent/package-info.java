/// Reports the failures of work whose result nobody waits for.
@NullMarked
package io.althing.platform.concurrent;

import org.jspecify.annotations.NullMarked;
