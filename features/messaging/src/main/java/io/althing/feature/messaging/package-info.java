/// The entry point of the feature `messaging`.
@NullMarked
package io.althing.feature.messaging;

import org.jspecify.annotations.NullMarked;
