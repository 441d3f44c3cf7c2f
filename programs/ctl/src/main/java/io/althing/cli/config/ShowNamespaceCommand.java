package io.althing.cli.config;

import io.althing.cli.command.Arguments;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin.Canary;
import io.althing.client.config.ConfigAdmin.CanaryRule;
import io.althing.client.config.ConfigAdmin.Description;
import io.althing.client.config.ConfigAdmin.Release;
import io.althing.client.config.ConfigDrafts.Draft;
import java.util.ArrayList;
import java.util.List;

/// The command `config show`. It shows a namespace's current release, canaries and draft, and which
/// release each client has.
final class ShowNamespaceCommand extends NamespaceCommand {
    ShowNamespaceCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments.name("show", "Show the current release, canaries and draft, and which client has which release.");
    }

    @Override
    protected void execute(Althing althing) {
        Description description = althing.configAdmin().describe(name()).await();
        if (commonOptions.isStructured()) {
            commonOptions.print(NamespaceFormat.json(name(), description));
            return;
        }
        for (Release each : description.releases()) {
            commonOptions.print("release " + each.revision() + " of " + InstantFormat.of(each.time())
                    + (each.user().isEmpty() ? "" : " by " + EscapedText.cell(each.user()))
                    + (each.reason().isEmpty() ? "" : ": " + EscapedText.cell(each.reason())));
        }
        if (description.releases().isEmpty()) {
            commonOptions.print("no release for all clients");
        }
        for (Canary each : description.canaries()) {
            commonOptions.print(
                    "canary " + each.name() + ": release " + each.release().revision() + " for "
                            + describe(each.rule())
                            + (each.haltReason().isEmpty() ? "" : "; halted: " + EscapedText.cell(each.haltReason())));
        }
        Draft draft = description.draft();
        if (draft != null) {
            commonOptions.print("draft " + draft.revision() + " of " + InstantFormat.of(draft.time())
                    + ": " + draft.approvedBy().size() + " of "
                    + description.settings().approvals() + " approvals"
                    + (draft.releaseAt() == null ? "" : "; released at " + InstantFormat.of(draft.releaseAt()))
                    + (draft.problem().isEmpty()
                            ? ""
                            : "; not released as scheduled: " + EscapedText.cell(draft.problem())));
        }
        if (!description.clients().isEmpty()) {
            commonOptions.print("");
            try (TextTable textTable = commonOptions.table("CLIENT", "ADDRESS", "RELEASE", "STATUS", "MESSAGE")) {
                description
                        .clients()
                        .forEach(each -> textTable.row(
                                EscapedText.cell(each.client()),
                                EscapedText.cell(each.ip()),
                                String.valueOf(each.release()),
                                ReleaseCommands.word(each.status()),
                                EscapedText.cell(each.message())));
            }
        }
    }

    private static String describe(CanaryRule rule) {
        List<String> parts = new ArrayList<>(rule.ips());
        parts.addAll(rule.labels());
        if (rule.percent() > 0) {
            parts.add(rule.percent() + " %"
                    + (rule.zones().isEmpty() ? "" : " of the clients in " + String.join(", ", rule.zones())));
        }
        return EscapedText.cell(String.join(", ", parts));
    }
}
