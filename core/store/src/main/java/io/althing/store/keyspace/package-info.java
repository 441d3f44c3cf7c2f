/// Implements a keyspace: the index of its current keys, the versions on disk, the changes that are
/// not yet published, and reads at a past revision.
///
/// In this package, a *bare* pair is a key with its metadata but without its value.
@NullMarked
package io.althing.store.keyspace;

import org.jspecify.annotations.NullMarked;
