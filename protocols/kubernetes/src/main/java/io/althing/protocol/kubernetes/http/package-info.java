/// The HTTP layer of the Kubernetes API: routing, parsing of requests, limits and responses. Each
/// request has its own virtual thread, so handlers may block.
@NullMarked
package io.althing.protocol.kubernetes.http;

import org.jspecify.annotations.NullMarked;
