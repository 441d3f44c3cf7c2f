/// Implements the native gRPC API for Consul's keys.
@NullMarked
package io.althing.feature.consul.service;

import org.jspecify.annotations.NullMarked;
