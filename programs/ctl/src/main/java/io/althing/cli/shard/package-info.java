/// Commands for sharded keys, and for the transactions over keys.
@NullMarked
package io.althing.cli.shard;

import org.jspecify.annotations.NullMarked;
