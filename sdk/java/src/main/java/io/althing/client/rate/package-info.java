/// Rate limits that all clients share. Permits are requested in groups, not one by one.
@NullMarked
package io.althing.client.rate;

import org.jspecify.annotations.NullMarked;
