/// What `migrate from SYSTEM` does for every system: the check, the dry run, the copy and the
/// comparison. Each system has a package of its own.
@NullMarked
package io.althing.cli.migrate;

import org.jspecify.annotations.NullMarked;
