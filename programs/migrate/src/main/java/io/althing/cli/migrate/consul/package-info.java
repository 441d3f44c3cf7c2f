/// `migrate from consul`: reads a running cluster, a snapshot or an export of keys, and writes
/// through the HTTP API.
@NullMarked
package io.althing.cli.migrate.consul;

import org.jspecify.annotations.NullMarked;
