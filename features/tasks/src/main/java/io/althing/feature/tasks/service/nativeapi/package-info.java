/// Implements the native gRPC API for tasks and actors, and collects the reports that drivers and
/// workers send for operators.
@NullMarked
package io.althing.feature.tasks.service.nativeapi;

import org.jspecify.annotations.NullMarked;
