package io.althing.cli.config;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ArgumentGroup;
import io.althing.cli.command.ClusterCommand;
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
    static final class Filter extends ArgumentGroup {
        private final Argument<String> organisation = option("--org", "NAME", "only of this organisation");
        private final Argument<String> application = option("--app", "NAME", "only of this application");
        private final Argument<String> environment = option("--env", "NAME", "only of this environment");

        private boolean matches(Summary each) {
            return matches(application.get(), each.name().application())
                    && matches(environment.get(), each.name().environment());
        }

        private static boolean matches(String wanted, String name) {
            return wanted.isEmpty() || wanted.equals(name);
        }

        List<Summary> list(Althing althing) {
            List<String> names = organisation.get().isEmpty() ? List.of() : List.of(organisation.get());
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
