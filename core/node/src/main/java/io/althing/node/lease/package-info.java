/// Renewal and expiry of leases. The leader measures their time and proposes their expiry.
@NullMarked
package io.althing.node.lease;

import org.jspecify.annotations.NullMarked;
