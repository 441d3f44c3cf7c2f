/// How a member finds its cluster and its identity at a start, and the threads, disk and network it
/// runs on.
@NullMarked
package io.althing.server.bootstrap;

import org.jspecify.annotations.NullMarked;
