/// The steps of `migrate from SYSTEM` that are the same for all source systems. Each system has its
/// own package.
///
/// The code for a system reads the source into an [Inventory]. The inventory has one `Part` for
/// each kind of data, and a list of the data that cannot be copied. [MigrateCommand] then compares
/// all items with the cluster, writes the missing ones, and compares again. Nothing is written
/// until the first comparison has finished without a conflict.
@NullMarked
package io.althing.cli.migrate;

import org.jspecify.annotations.NullMarked;
