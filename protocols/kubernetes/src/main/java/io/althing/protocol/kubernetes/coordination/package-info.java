/// Exposes the cluster's locks and elections as read-only Kubernetes kinds, which clients can get,
/// list and watch.
@NullMarked
package io.althing.protocol.kubernetes.coordination;

import org.jspecify.annotations.NullMarked;
