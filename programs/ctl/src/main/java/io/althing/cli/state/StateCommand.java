package io.althing.cli.state;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.client.kv.Bytes;

/// The base class of the `state` commands that work on the state of one stack.
abstract class StateCommand extends ClusterCommand {
    final Argument<String> name = parameter("NAME", "the stack, as in /terraform/state/NAME");

    /// Prints a multi-line text that comes from a client, with its control characters escaped.
    void printText(String text) {
        text.lines().forEach(line -> commonOptions.print(EscapedText.lines(Bytes.of(line))));
    }

    /// A `state` command that asks for confirmation before it acts.
    abstract static class Confirmed extends StateCommand {
        private final Confirmation confirmation = confirmation();

        void confirm(String what) {
            confirmation.ask(what);
        }
    }
}
