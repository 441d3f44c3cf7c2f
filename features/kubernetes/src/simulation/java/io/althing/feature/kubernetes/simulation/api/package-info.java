/// Clients that write, list and watch objects, and the model that judges what they have seen.
@NullMarked
package io.althing.feature.kubernetes.simulation.api;

import org.jspecify.annotations.NullMarked;
