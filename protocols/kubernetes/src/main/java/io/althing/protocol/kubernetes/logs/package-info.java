/// The subresource `pods/log`, which members fetch from the agents of nodes.
@NullMarked
package io.althing.protocol.kubernetes.logs;

import org.jspecify.annotations.NullMarked;
