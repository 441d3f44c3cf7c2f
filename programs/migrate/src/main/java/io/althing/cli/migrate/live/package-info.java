/// The commands of live migrations, from `migrate check` to `migrate finish`. To add a system,
/// implement [SourceSystem] and the engine's `MigrationSource`, and `MigrationTarget` in its
/// feature.
@NullMarked
package io.althing.cli.migrate.live;

import org.jspecify.annotations.NullMarked;
