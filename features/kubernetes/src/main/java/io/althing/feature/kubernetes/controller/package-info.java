/// The framework for the Kubernetes controllers, which run on one thread at the leader.
///
/// Reconcilers read all objects from the store and its indexes, through `StoredObjects`, so the
/// heap does not limit the number of objects. `ObjectCache` only saves the parsing of recently used
/// ones. `ObjectFeed` reports the changes. The store can be ahead of the feed, so a reconciler may
/// read a change before it is notified of it.
///
/// For each change, a reconciler enqueues the keys that need work, and `ReconcilerGroup` later
/// calls it for each key.
/// A write completes only when the member's state contains it. Writes are fenced: they are rejected
/// once another member is the leader.
@NullMarked
package io.althing.feature.kubernetes.controller;

import org.jspecify.annotations.NullMarked;
