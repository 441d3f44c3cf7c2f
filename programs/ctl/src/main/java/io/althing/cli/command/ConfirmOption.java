package io.althing.cli.command;

/// The option `--yes`, with which a script confirms a destructive command in advance.
public final class ConfirmOption implements HasArguments {
    private boolean isConfirmed;

    @Override
    public void declare(Arguments arguments) {
        arguments.flag("-y,--yes", "do not ask for confirmation", value -> isConfirmed = value);
    }

    public boolean isConfirmed() {
        return isConfirmed;
    }
}
