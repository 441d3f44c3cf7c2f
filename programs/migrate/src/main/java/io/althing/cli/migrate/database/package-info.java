/// What live migrations from Nacos and from Apollo share. The APIs of these systems cannot list
/// what has changed, so the follower reads their MySQL databases, where each change adds a row.
@NullMarked
package io.althing.cli.migrate.database;

import org.jspecify.annotations.NullMarked;
