/// `migrate from apollo`: reads a running Apollo or an export of its portal, and copies the
/// namespaces and access keys.
@NullMarked
package io.althing.cli.migrate.apollo;

import org.jspecify.annotations.NullMarked;
