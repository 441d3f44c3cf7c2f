/// Messages between drivers, workers and nodes, and the authenticated connections that carry them.
@NullMarked
package io.althing.tasks.wire;

import org.jspecify.annotations.NullMarked;
