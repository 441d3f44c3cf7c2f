/// Keeps the index of all keyspaces on disk, so that the heap is only a cache.
///
/// The index consists of one tree for each keyspace, which maps keys to their current versions, and
/// one tree of the keys that are attached to leases. Commands change the trees in the heap. From
/// time to time a *checkpoint* writes the changed nodes as new pages, and then one row with the
/// roots. A start reads that row, and applies the few changes that came after it.
///
/// Three rules keep this safe:
///
/// - The engine stores batches in order, so after a crash the last checkpoint has all its pages.
/// - Compaction never passes the last checkpoint, so the later changes can always be read again.
/// - A replaced page is deleted only some seconds later, because readers may still need it.
///
/// Members take their checkpoints at different times and have different pages. No result and no
/// state hash may therefore depend on anything in this package.
@NullMarked
package io.althing.store.index;

import org.jspecify.annotations.NullMarked;
