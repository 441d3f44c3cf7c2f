package io.althing.cli.command;

/// Confirms a destructive command in advance, for scripts.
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
