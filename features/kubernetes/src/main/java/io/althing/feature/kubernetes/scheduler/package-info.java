/// Chooses a node for each pod.
@NullMarked
package io.althing.feature.kubernetes.scheduler;

import org.jspecify.annotations.NullMarked;
