package io.althing.cli.config;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.HasArguments;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin.Page;
import io.althing.client.config.ConfigAdmin.Summary;
import java.util.ArrayList;
import java.util.List;

/// The command `config list`, which lists the namespaces.
final class ListNamespacesCommand extends ClusterCommand {
    /// The options `--org`, `--app` and `--env`, which select the namespaces that a command works
    /// on.
    static final class Filter implements HasArguments {
        private String organisation = "";
        private String application = "";
        private String environment = "";

        @Override
        public void declare(Arguments arguments) {
            arguments.option("--org", "NAME", "only of this organisation", value -> organisation = value);
            arguments.option("--app", "NAME", "only of this application", value -> application = value);
            arguments.option("--env", "NAME", "only of this environment", value -> environment = value);
        }

        private boolean matches(Summary each) {
            return matches(application, each.name().application())
                    && matches(environment, each.name().environment());
        }

        private static boolean matches(String wanted, String name) {
            return wanted.isEmpty() || wanted.equals(name);
        }

        List<Summary> list(Althing althing) {
            List<Summary> all = new ArrayList<>();
            List<String> names = organisation.isEmpty() ? List.of() : List.of(organisation);
            String next = "";
            do {
                Page page = althing.configAdmin().list(names, next).await();
                page.namespaces().stream().filter(this::matches).forEach(all::add);
                next = page.next();
            } while (!next.isEmpty());
            return all;
        }
    }

    private final Filter filter = new Filter();

    ListNamespacesCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments.name("list", "Show the namespaces with their releases and numbers of clients.");
        filter.declare(arguments);
    }

    @Override
    protected void execute(Althing althing) {
        List<Summary> all = filter.list(althing);
        if (commonOptions.isStructured()) {
            all.forEach(each -> commonOptions.print(Json.object(
                    "namespace",
                    each.name().path(),
                    "release",
                    each.release(),
                    "draft",
                    each.hasDraft(),
                    "canaries",
                    each.canaries(),
                    "clients",
                    each.clients())));
        } else if (all.isEmpty()) {
            commonOptions.printNote("there are no namespaces that you may read; `config publish` creates one");
        } else {
            try (TextTable textTable = commonOptions.table("NAMESPACE", "RELEASE", "CLIENTS", "NOTES")) {
                all.forEach(each -> textTable.row(
                        EscapedText.cell(each.name().path()),
                        each.release() == 0 ? "-" : String.valueOf(each.release()),
                        String.valueOf(each.clients()),
                        notes(each)));
            }
        }
    }

    private static String notes(Summary each) {
        List<String> notes = new ArrayList<>();
        if (each.hasDraft()) {
            notes.add("draft");
        }
        if (each.canaries() > 0) {
            notes.add(each.canaries() == 1 ? "canary" : each.canaries() + " canaries");
        }
        return String.join(", ", notes);
    }
}
