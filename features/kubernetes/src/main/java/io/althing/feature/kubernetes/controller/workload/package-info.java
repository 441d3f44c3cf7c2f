/// The controllers for Deployments and ReplicaSets, and the code that creates pods from a template.
@NullMarked
package io.althing.feature.kubernetes.controller.workload;

import org.jspecify.annotations.NullMarked;
