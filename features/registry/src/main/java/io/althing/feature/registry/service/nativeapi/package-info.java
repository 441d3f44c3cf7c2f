/// Implements the gRPC services `althing.v1.Services` and `althing.v1.Datacenters`, the native API
/// of the service registry.
@NullMarked
package io.althing.feature.registry.service.nativeapi;

import org.jspecify.annotations.NullMarked;
