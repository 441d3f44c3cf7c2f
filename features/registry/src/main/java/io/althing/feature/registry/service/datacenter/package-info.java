/// Keeps the local copies of other clusters' service registries up to date.
@NullMarked
package io.althing.feature.registry.service.datacenter;

import org.jspecify.annotations.NullMarked;
