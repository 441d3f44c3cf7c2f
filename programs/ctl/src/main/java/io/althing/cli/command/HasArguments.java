package io.althing.cli.command;

/// A command, or a group of options that several commands share, whose fields are set from the
/// command line.
public interface HasArguments {
    /// Declares the options and parameters.
    void declare(Arguments arguments);
}
