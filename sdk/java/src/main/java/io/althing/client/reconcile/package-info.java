/// Building blocks for Kubernetes-style controllers over plain keys. An [Informer] caches a range
/// of keys, a [WorkQueue] collects the keys that changed, and a [ReconcileLoop] calls a
/// [Reconciler] for each of them.
@NullMarked
package io.althing.client.reconcile;

import org.jspecify.annotations.NullMarked;
