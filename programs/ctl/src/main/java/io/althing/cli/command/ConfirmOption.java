package io.althing.cli.command;

import io.althing.cli.terminal.Terminal;

/// The option `--yes`, with which a script confirms a destructive command in advance.
public final class ConfirmOption extends ArgumentGroup {
    private final Argument<Boolean> isConfirmed = flag("-y,--yes", "do not ask for confirmation");

    public boolean isConfirmed() {
        return isConfirmed.get();
    }

    /// Asks the user unless `isSure`, and throws a [CommandFailure] without a confirmation.
    static void confirm(Terminal terminal, String what, boolean isSure) {
        if (isSure) {
            return;
        }
        String question = Character.toUpperCase(what.charAt(0)) + what.substring(1);
        String answer = terminal.input().ask(question + "? [y/N] ");
        if (answer == null) {
            throw CommandFailure.misused(
                    "this would " + what + ", and there is no terminal to ask at: use --yes to confirm it");
        }
        if (!answer.strip().equalsIgnoreCase("y") && !answer.strip().equalsIgnoreCase("yes")) {
            throw CommandFailure.failed("nothing was done, because it was not confirmed");
        }
    }
}
