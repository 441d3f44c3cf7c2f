/// The protocol with which a member fetches the log of a container from the agent of its node.
@NullMarked
package io.althing.feature.kubernetes.logs;

import org.jspecify.annotations.NullMarked;
