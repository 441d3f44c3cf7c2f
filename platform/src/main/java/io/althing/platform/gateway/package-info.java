/// Serves gRPC services over HTTP/1.1, as JSON and as gRPC-Web. It calls them like any other
/// client.
@NullMarked
package io.althing.platform.gateway;

import org.jspecify.annotations.NullMarked;
