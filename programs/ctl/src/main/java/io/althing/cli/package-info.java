/// The command-line client `ctl`, for people and scripts.
///
/// [Cli] finds the command that the arguments name, and creates only that command, so that `ctl`
/// starts quickly. The command declares its options in code, connects to the cluster through the
/// SDK, and prints its result as text, JSON or YAML. The subpackages hold the commands by topic,
/// and `command` holds what they share.
///
/// All input and output goes through a [io.althing.cli.terminal.Terminal], which tests replace.
/// Results go to standard output, and notes and errors go to standard error. A command fails by
/// throwing [io.althing.cli.command.CommandFailure], which carries the message and the exit code.
@NullMarked
package io.althing.cli;

import org.jspecify.annotations.NullMarked;
