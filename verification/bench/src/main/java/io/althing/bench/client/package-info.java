/// Clients that need little CPU time, because they share the processors with the servers.
@NullMarked
package io.althing.bench.client;

import org.jspecify.annotations.NullMarked;
