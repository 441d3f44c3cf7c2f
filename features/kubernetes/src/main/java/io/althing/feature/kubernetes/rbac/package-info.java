/// Decides what a user may do, by the cluster's roles and by Kubernetes' roles and bindings.
@NullMarked
package io.althing.feature.kubernetes.rbac;

import org.jspecify.annotations.NullMarked;
