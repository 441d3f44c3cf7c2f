/// Follows the service registries of other clusters.
@NullMarked
package io.althing.protocol.datacenters;

import org.jspecify.annotations.NullMarked;
