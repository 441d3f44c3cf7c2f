/// The commands for keys, transactions and leases.
@NullMarked
package io.althing.cli.kv;

import org.jspecify.annotations.NullMarked;
