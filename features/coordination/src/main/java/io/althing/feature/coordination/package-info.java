/// The entry point of the feature `coordination`.
@NullMarked
package io.althing.feature.coordination;

import org.jspecify.annotations.NullMarked;
