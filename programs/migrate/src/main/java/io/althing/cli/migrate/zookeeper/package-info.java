/// ZooKeeper as the source of a live migration.
@NullMarked
package io.althing.cli.migrate.zookeeper;

import org.jspecify.annotations.NullMarked;
