/// Controllers over plain keys, in the pattern of Kubernetes' client: an informer keeps a copy, a
/// work queue has the keys that changed, and a reconciler acts on each.
@NullMarked
package io.althing.client.reconcile;

import org.jspecify.annotations.NullMarked;
