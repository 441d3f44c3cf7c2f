/// Moves the data of Nacos.
@NullMarked
package io.althing.cli.migrate.nacos;

import org.jspecify.annotations.NullMarked;
