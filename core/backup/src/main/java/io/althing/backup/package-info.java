/// Backups of a cluster: full backups of the store and the log after them, and how a store is
/// restored from them.
///
/// This package determines what a backup contains and what is needed from it. It does not know how
/// the storage keeps objects, nor client protocols.
@NullMarked
package io.althing.backup;

import org.jspecify.annotations.NullMarked;
