/// The Java SDK. It runs on Java 17 and later, and calls the cluster over gRPC, through etcd's v3
/// API and Althing's own API.
///
/// Start with [Althing], which connects to a cluster and returns one object for each feature, such
/// as keys, locks or services. Methods that send a request usually return an
/// [io.althing.client.rpc.Answer] at once. You can wait for the answer or use it as a future.
/// Failed requests are reported as subclasses of [io.althing.client.error.AlthingException].
@NullMarked
package io.althing.client;

import org.jspecify.annotations.NullMarked;
