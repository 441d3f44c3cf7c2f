/// Implements etcd's Lock and Election services. A lock or election is a queue of keys. The keys
/// are the same as those that etcd's client libraries create for their own locks and elections, so
/// both kinds of clients can share a queue.
@NullMarked
package io.althing.protocol.etcd.lock;

import org.jspecify.annotations.NullMarked;
