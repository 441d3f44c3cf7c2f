/// Implements the gRPC service `althing.v1.Configs` and the HTTP API of Spring Cloud Config.
@NullMarked
package io.althing.feature.config.service.nativeapi;

import org.jspecify.annotations.NullMarked;
