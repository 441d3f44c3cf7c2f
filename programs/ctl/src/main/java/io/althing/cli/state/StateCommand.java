package io.althing.cli.state;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.ConfirmOption;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Terminal;
import io.althing.client.kv.Bytes;

/// The base class of the `state` commands that work on the state of one stack.
abstract class StateCommand extends ClusterCommand {
    private final String command;
    private final String description;
    String name = "";

    StateCommand(Terminal terminal, String command, String description) {
        super(terminal);
        this.command = command;
        this.description = description;
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments.name(command, description);
        arguments.parameter("NAME", "the stack, as in /terraform/state/NAME", value -> name = value);
    }

    /// Prints a multi-line text that comes from a client, with its control characters escaped.
    void printText(String text) {
        text.lines().forEach(line -> commonOptions.print(EscapedText.lines(Bytes.of(line))));
    }

    /// A `state` command that asks for confirmation before it acts.
    abstract static class Confirmed extends StateCommand {
        private final ConfirmOption confirmOption = new ConfirmOption();

        Confirmed(Terminal terminal, String command, String description) {
            super(terminal, command, description);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            confirmOption.declare(arguments);
        }

        void confirm(String what) {
            commonOptions.confirm(what, confirmOption.isConfirmed());
        }
    }
}
