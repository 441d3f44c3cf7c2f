/// Snapshots in the format of etcd's database file: written from a store snapshot, read into a
/// store import, summarised.
@NullMarked
package io.althing.protocol.etcd.snapshot;

import org.jspecify.annotations.NullMarked;
