/// The HTTP API of Kubernetes.
@NullMarked
package io.althing.protocol.kubernetes;

import org.jspecify.annotations.NullMarked;
