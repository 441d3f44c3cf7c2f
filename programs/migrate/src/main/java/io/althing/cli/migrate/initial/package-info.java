/// The kinds of files that `serve --init` and `ctl migrate from` read, and what their readers
/// share. The reader of each system is in the package of that system.
@NullMarked
package io.althing.cli.migrate.initial;

import org.jspecify.annotations.NullMarked;
