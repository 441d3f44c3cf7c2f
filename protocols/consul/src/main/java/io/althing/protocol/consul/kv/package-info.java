/// The routes of `/v1/kv` and `/v1/txn`: keys, locks on keys, and transactions.
@NullMarked
package io.althing.protocol.consul.kv;

import org.jspecify.annotations.NullMarked;
