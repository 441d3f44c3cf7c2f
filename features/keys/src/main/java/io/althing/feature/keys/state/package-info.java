/// The replicated state of transactions over keys: locks, outcomes, and the versions of sharded
/// keys.
@NullMarked
package io.althing.feature.keys.state;

import org.jspecify.annotations.NullMarked;
