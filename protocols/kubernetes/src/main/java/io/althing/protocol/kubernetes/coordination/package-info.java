/// Shows the cluster's locks and elections as kinds that can be read and watched.
@NullMarked
package io.althing.protocol.kubernetes.coordination;

import org.jspecify.annotations.NullMarked;
