/// An interpreter for the Common Expression Language (CEL), with the function libraries of
/// Kubernetes. It evaluates expressions on JSON trees, and counts its steps to bound time and
/// memory.
@NullMarked
package io.althing.feature.kubernetes.cel;

import org.jspecify.annotations.NullMarked;
