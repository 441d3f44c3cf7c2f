/// The entry point of the feature `registry`.
@NullMarked
package io.althing.feature.registry;

import org.jspecify.annotations.NullMarked;
