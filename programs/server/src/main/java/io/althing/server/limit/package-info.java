/// Limits on what clients can use of a member: connections, unfinished messages, time for a
/// request.
@NullMarked
package io.althing.server.limit;

import org.jspecify.annotations.NullMarked;
