package io.althing.cli.command;

/// A command, or a part that several commands share, with fields that the command line sets.
public interface HasArguments {
    /// Declares the options and parameters.
    void declare(Arguments arguments);
}
