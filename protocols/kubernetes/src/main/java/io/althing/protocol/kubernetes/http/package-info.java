/// Requests and responses of Kubernetes' API. Each request has a virtual thread, so handlers block.
@NullMarked
package io.althing.protocol.kubernetes.http;

import org.jspecify.annotations.NullMarked;
