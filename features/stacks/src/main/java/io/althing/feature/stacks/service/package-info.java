/// Contains the native gRPC API for stacks, the operations that it shares with Terraform's HTTP
/// backend, and the background controllers.
@NullMarked
package io.althing.feature.stacks.service;

import org.jspecify.annotations.NullMarked;
