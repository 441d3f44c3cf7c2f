/// The types with which a protocol declares its ports (HTTP, gRPC, TCP and UDP) and its HTTP
/// routes, and helpers for handling HTTP requests. A protocol never opens sockets itself: the
/// server opens and closes them.
@NullMarked
package io.althing.platform.endpoint;

import org.jspecify.annotations.NullMarked;
