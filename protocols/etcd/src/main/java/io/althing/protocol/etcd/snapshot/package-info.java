/// Writes, reads and summarises snapshot files, which have the format of etcd's database file.
@NullMarked
package io.althing.protocol.etcd.snapshot;

import org.jspecify.annotations.NullMarked;
