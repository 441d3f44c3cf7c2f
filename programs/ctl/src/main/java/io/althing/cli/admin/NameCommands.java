package io.althing.cli.admin;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.ConfirmOption;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.admin.Access;
import io.althing.client.rpc.Answer;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Base classes for the `delete` and `list` commands, which are the same for users and roles.
final class NameCommands {
    private NameCommands() {}

    abstract static class Delete extends ClusterCommand {
        private final String noun;
        private final BiFunction<Access, String, Answer<Long>> deletion;
        private String name = "";
        private final ConfirmOption confirmOption = new ConfirmOption();

        /// Creates the command.
        ///
        /// @param noun `user` or `role`
        Delete(Terminal terminal, String noun, BiFunction<Access, String, Answer<Long>> deletion) {
            super(terminal);
            this.noun = noun;
            this.deletion = deletion;
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.parameter("NAME", value -> name = value);
            confirmOption.declare(arguments);
        }

        @Override
        protected void execute(Althing althing) {
            commonOptions.confirm("delete the " + noun + " " + name, confirmOption.isConfirmed());
            deletion.apply(althing.access(), name).await();
            String label = Character.toUpperCase(noun.charAt(0)) + noun.substring(1);
            commonOptions.print(label + " " + name + " deleted", noun, name);
        }
    }

    abstract static class ListNames extends ClusterCommand {
        private final String noun;
        private final Function<Access, Answer<List<String>>> names;

        /// Creates the command.
        ///
        /// @param noun `user` or `role`
        ListNames(Terminal terminal, String noun, Function<Access, Answer<List<String>>> names) {
            super(terminal);
            this.noun = noun;
            this.names = names;
        }

        @Override
        protected void execute(Althing althing) {
            for (String each : names.apply(althing.access()).await()) {
                commonOptions.print(each, noun, each);
            }
        }
    }
}
