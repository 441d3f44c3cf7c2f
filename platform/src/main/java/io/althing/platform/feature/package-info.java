/// The plug-in interface for features. A `Feature` declares its state machines, controllers and
/// settings. At the member's start it returns a `RunningFeature` with its services and metrics.
@NullMarked
package io.althing.platform.feature;

import org.jspecify.annotations.NullMarked;
