package io.althing.cli.migrate.initial;

import io.althing.api.v1.MigrationItem;

/// A namespace or a key of the initial data, in the form in which a migration writes it.
///
/// @param kind the kind of migration that has such items, such as `nacos`
/// @param place the file that has the item, with the line if the format has lines
public record InitialItem(String kind, String place, MigrationItem item) {}
