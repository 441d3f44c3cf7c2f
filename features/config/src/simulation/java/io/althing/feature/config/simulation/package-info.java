/// Simulated editors and readers of configuration, and the model that they are checked against.
@NullMarked
package io.althing.feature.config.simulation;

import org.jspecify.annotations.NullMarked;
