/// The replicated state machine of the Kubernetes API. It treats objects as opaque JSON, because
/// validation and admission run before a write enters the Raft log.
@NullMarked
package io.althing.feature.kubernetes.state;

import org.jspecify.annotations.NullMarked;
