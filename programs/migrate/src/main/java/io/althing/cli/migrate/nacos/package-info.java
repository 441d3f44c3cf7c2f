/// `migrate from nacos`: reads a running Nacos or its export, and copies namespaces, configuration
/// files and persistent instances.
@NullMarked
package io.althing.cli.migrate.nacos;

import org.jspecify.annotations.NullMarked;
