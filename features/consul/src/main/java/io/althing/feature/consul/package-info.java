/// The entry point of the feature `consul`.
@NullMarked
package io.althing.feature.consul;

import org.jspecify.annotations.NullMarked;
