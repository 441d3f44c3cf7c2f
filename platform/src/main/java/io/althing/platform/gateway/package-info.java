/// Serves gRPC services over HTTP/1.1, as JSON and as gRPC-Web. The gateways call the services
/// through an in-process gRPC channel, so the same checks apply as for any other client.
@NullMarked
package io.althing.platform.gateway;

import org.jspecify.annotations.NullMarked;
