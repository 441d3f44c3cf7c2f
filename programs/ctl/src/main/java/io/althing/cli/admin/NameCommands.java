package io.althing.cli.admin;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.client.Althing;
import io.althing.client.admin.Access;
import io.althing.client.rpc.Answer;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/// The `delete` and `list` commands, which are the same for users and roles.
final class NameCommands {
    private NameCommands() {}

    static final class Delete extends ClusterCommand {
        private final String noun;
        private final BiFunction<Access, String, Answer<Long>> deletion;
        private final Argument<String> name = parameter("NAME");
        private final Confirmation confirmation = confirmation();

        /// Creates the command.
        ///
        /// @param noun `user` or `role`
        Delete(String noun, BiFunction<Access, String, Answer<Long>> deletion) {
            this.noun = noun;
            this.deletion = deletion;
        }

        @Override
        protected void execute(Althing althing) {
            confirmation.ask("delete the " + noun + " " + name);
            deletion.apply(althing.access(), name.get()).await();
            String label = Character.toUpperCase(noun.charAt(0)) + noun.substring(1);
            commonOptions.print(label + " " + name + " deleted", noun, name.get());
        }
    }

    static final class ListNames extends ClusterCommand {
        private final String noun;
        private final Function<Access, Answer<List<String>>> names;

        /// Creates the command.
        ///
        /// @param noun `user` or `role`
        ListNames(String noun, Function<Access, Answer<List<String>>> names) {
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
