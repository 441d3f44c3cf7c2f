/// Contains the replicated copies of other clusters' registries, from which every member can answer
/// queries about other data centres.
@NullMarked
package io.althing.feature.registry.state.datacenter;

import org.jspecify.annotations.NullMarked;
