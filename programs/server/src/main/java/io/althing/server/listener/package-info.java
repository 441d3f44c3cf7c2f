/// The ports for clients and monitoring, with gRPC and HTTP on them.
@NullMarked
package io.althing.server.listener;

import org.jspecify.annotations.NullMarked;
