/// Distributed reference counting, without threads, clocks or sockets.
@NullMarked
package io.althing.tasks.ownership;

import org.jspecify.annotations.NullMarked;
