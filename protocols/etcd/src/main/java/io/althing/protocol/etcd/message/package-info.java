/// Converts etcd's requests into commands and queries of the store, and their results into etcd's
/// responses.
@NullMarked
package io.althing.protocol.etcd.message;

import org.jspecify.annotations.NullMarked;
