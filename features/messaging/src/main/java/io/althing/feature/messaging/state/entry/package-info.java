/// What the module stores: keys, values and their format.
@NullMarked
package io.althing.feature.messaging.state.entry;

import org.jspecify.annotations.NullMarked;
