/// Base classes, common options, contexts and error messages of the commands.
@NullMarked
package io.althing.cli.command;

import org.jspecify.annotations.NullMarked;
