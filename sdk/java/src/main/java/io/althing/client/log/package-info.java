/// Logs the failures for which no caller waits: those of callbacks, and outages of the cluster.
/// Applications do not use this package.
@NullMarked
package io.althing.client.log;

import org.jspecify.annotations.NullMarked;
