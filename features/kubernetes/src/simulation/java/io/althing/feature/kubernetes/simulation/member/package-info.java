/// The Kubernetes API of simulated members.
@NullMarked
package io.althing.feature.kubernetes.simulation.member;

import org.jspecify.annotations.NullMarked;
