/// etcd as the source of a live migration.
@NullMarked
package io.althing.cli.migrate.etcd;

import org.jspecify.annotations.NullMarked;
