/// Distributed reference counting for objects. This package is pure logic: it uses no threads,
/// clocks or sockets.
@NullMarked
package io.althing.tasks.ownership;

import org.jspecify.annotations.NullMarked;
