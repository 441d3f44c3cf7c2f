/// The replicated state of the Kubernetes API. Objects are opaque here: all their rules run before the log.
@NullMarked
package io.althing.feature.kubernetes.state;

import org.jspecify.annotations.NullMarked;
