/// The native gRPC API through which the console and `ctl` list objects, show their history and
/// rollouts, and restore them.
@NullMarked
package io.althing.feature.kubernetes.nativeapi;

import org.jspecify.annotations.NullMarked;
