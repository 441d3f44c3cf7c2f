/// Deployments and ReplicaSets, and the creation of pods from a template.
@NullMarked
package io.althing.feature.kubernetes.controller.workload;

import org.jspecify.annotations.NullMarked;
