/// A client load that tests transactions over keys while faults are injected.
@NullMarked
package io.althing.chaos.keys;

import org.jspecify.annotations.NullMarked;
