/// Service discovery. An application registers its own instance through [Services], and receives a
/// [Registration] that heartbeats keep alive. It finds other services through a [ServiceView], a
/// local list of instances that the cluster keeps up to date. Operators use [ServiceAdmin].
@NullMarked
package io.althing.client.discovery;

import org.jspecify.annotations.NullMarked;
