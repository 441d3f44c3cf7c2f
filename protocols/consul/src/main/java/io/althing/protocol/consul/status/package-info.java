/// The routes that describe the cluster: its leader, its members and its configuration.
@NullMarked
package io.althing.protocol.consul.status;

import org.jspecify.annotations.NullMarked;
