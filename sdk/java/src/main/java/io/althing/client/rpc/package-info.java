/// Sends requests to members: selects the member, adds the authentication token, and handles
/// timeouts and retries. It does not interpret requests.
@NullMarked
package io.althing.client.rpc;

import org.jspecify.annotations.NullMarked;
