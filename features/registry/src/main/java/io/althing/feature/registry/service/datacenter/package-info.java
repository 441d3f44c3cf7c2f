/// Follows the service registries of other clusters.
@NullMarked
package io.althing.feature.registry.service.datacenter;

import org.jspecify.annotations.NullMarked;
