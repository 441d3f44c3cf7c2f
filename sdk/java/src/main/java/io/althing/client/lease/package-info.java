/// Leases, to which keys are attached.
@NullMarked
package io.althing.client.lease;

import org.jspecify.annotations.NullMarked;
