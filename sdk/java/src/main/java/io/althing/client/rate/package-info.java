/// Rate limits that all clients share. A client fetches permits from the cluster in batches, so
/// most acquisitions need no request.
@NullMarked
package io.althing.client.rate;

import org.jspecify.annotations.NullMarked;
