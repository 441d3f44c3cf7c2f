/// Nodes that run real processes.
@NullMarked
package io.althing.compatibility.kubernetes.node;

import org.jspecify.annotations.NullMarked;
