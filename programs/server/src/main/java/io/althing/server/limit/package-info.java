/// Limits that protect a member from its clients: the number of connections, the memory for
/// incomplete requests and unread responses, and the time that a request may take to arrive.
@NullMarked
package io.althing.server.limit;

import org.jspecify.annotations.NullMarked;
