/// Leases. A lease expires unless it is renewed within its time to live (TTL). Keys that are
/// attached to a lease are deleted when it expires or is revoked.
@NullMarked
package io.althing.client.lease;

import org.jspecify.annotations.NullMarked;
