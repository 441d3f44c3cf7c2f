/// The live migration of services. While an old registry and the cluster both run, the follower
/// copies the instances of each side to the other side. A `BridgedRegistry` is one side.
@NullMarked
package io.althing.cli.migrate.services;

import org.jspecify.annotations.NullMarked;
