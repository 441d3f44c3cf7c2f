/// Reads all files of `serve --init`, with the readers of `ctl migrate from`.
@NullMarked
package io.althing.cli.migrate.load;

import org.jspecify.annotations.NullMarked;
