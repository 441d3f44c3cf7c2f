/// The engine of all migrations. [Course] is its state machine, and [Follower] performs the steps
/// that it chooses. The engine reaches the world only through [ClusterCalls], [MigrationSource] and
/// [FollowerHost], so the simulator runs it unchanged.
@NullMarked
package io.althing.cli.migrate.engine;

import org.jspecify.annotations.NullMarked;
