/// Reads and writes the file format of bbolt, the database that etcd uses. A file holds buckets,
/// and each bucket is a B+ tree of sorted keys.
///
/// `BoltFile` reads a file in key order. `BoltWriter` writes a new file in a single pass.
/// `PageLayout` describes the bytes. This package never changes a file in place, and does not
/// interpret the keys and values.
@NullMarked
package io.althing.format.bolt;

import org.jspecify.annotations.NullMarked;
