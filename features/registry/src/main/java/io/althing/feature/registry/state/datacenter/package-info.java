/// Copies of the registries of other clusters, so that each member can answer for them.
@NullMarked
package io.althing.feature.registry.state.datacenter;

import org.jspecify.annotations.NullMarked;
