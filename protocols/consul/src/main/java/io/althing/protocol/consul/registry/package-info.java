/// Helpers that read and change the service registry on behalf of a client. Several parts of
/// Consul's API share them.
@NullMarked
package io.althing.protocol.consul.registry;

import org.jspecify.annotations.NullMarked;
