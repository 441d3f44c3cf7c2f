/// The objects of the Kubernetes API, with their validation, admission, authorization and
/// controllers. The HTTP layer is in the Kubernetes protocol module, which calls this feature
/// through the package `api`.
///
/// **Data.** The state machine in `state` stores each object as opaque JSON, keyed by resource,
/// namespace and name. An object's `resourceVersion` is the revision of its last write. Each
/// version links to the previous one, which provides history and lists at earlier revisions.
/// Secrets are encrypted if the members have a master key.
///
/// **A write** is computed before it enters the Raft log. The member that receives it reads the
/// object from its local state, and then decodes, patches, defaults, admits and validates it
/// (`service.write`). It proposes the result with the condition that neither the object nor the
/// definitions and webhook configurations have changed. If the condition fails, the member computes
/// the write again. So schemas, CEL and webhooks never run in the state machine.
///
/// **Reads** use the member's local state. A get, and a list without a `resourceVersion`, first
/// wait until the member has caught up with the cluster.
///
/// **Controllers** and the scheduler run at the leader, on one thread (`controller`). They
/// cache pods, workloads and a few other kinds, and find all other objects through indexes in the
/// state. They use the same API as clients.
///
/// **Invariants.**
///
/// - The writes of a controller are rejected once its member is no longer the leader.
/// - No object is created in a namespace that is absent or terminating.
/// - At most one object holds a cluster IP or a node port.
/// - A cluster that never uses the API stores no objects for it.
@NullMarked
package io.althing.feature.kubernetes;

import org.jspecify.annotations.NullMarked;
