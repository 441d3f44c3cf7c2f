/// Input and output of the commands: text, tables, JSON, YAML and progress.
@NullMarked
package io.althing.cli.terminal;

import org.jspecify.annotations.NullMarked;
