package io.althing.cli.config;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.HasArguments;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin.Page;
import io.althing.client.config.ConfigAdmin.Summary;
import io.althing.client.rpc.Pages;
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
            List<String> names = organisation.isEmpty() ? List.of() : List.of(organisation);
            return Pages.stream(page -> althing.configAdmin().list(names, page), Page::namespaces, Page::next)
                    .filter(this::matches)
                    .toList();
        }
    }

    private final Filter filter = include(new Filter());

    @Override
    protected void execute(Althing althing) {
        listing(filter.list(althing))
                .fields("namespace")
                .column("RELEASE", each -> each.release() == 0 ? "" : each.release())
                .fields("clients")
                .text("NOTES", ListNamespacesCommand::notes)
                .printOr("there are no namespaces that you may read; `config publish` creates one");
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
