/// Generators of unique ids. [UuidV7] and [Ulids] need no cluster, and their ids are sorted by
/// time. [Snowflakes] and [SegmentIds] generate 64-bit ids from numbers that the cluster can
/// assign.
@NullMarked
package io.althing.client.id;

import org.jspecify.annotations.NullMarked;
