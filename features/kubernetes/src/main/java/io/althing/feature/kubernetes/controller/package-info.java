/// The framework for the Kubernetes controllers, which run on one thread at the leader.
///
/// All reconcilers share one `ObjectCache` of pods, workloads and a few other kinds, which
/// `ObjectFeed` keeps current. They read all other kinds from the store's indexes, through
/// `StoredObjects`, so those kinds need no heap.
///
/// For each change, a reconciler enqueues the keys that need work, and `ReconcilerGroup` later calls
/// it for each key.
/// A write completes only when the cache contains it. Writes are fenced: they are rejected once
/// another member is the leader.
@NullMarked
package io.althing.feature.kubernetes.controller;

import org.jspecify.annotations.NullMarked;
