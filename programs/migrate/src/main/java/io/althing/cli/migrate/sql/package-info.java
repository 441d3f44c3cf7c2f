/// Runs a MySQL script, such as a dump, on a model of a few tables in memory.
///
/// [SqlScript] does the work of MySQL's client, and splits a file into statements. [SqlServer]
/// selects the statements that can change a wanted table, and Druid parses those. Something that
/// the model does not understand is an error only if it can change what the caller reads.
@NullMarked
package io.althing.cli.migrate.sql;

import org.jspecify.annotations.NullMarked;
