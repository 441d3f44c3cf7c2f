package io.althing.cli.config;

import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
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
    @Override
    protected void execute(Althing althing) {
        Description description = althing.configAdmin().describe(name()).await();
        if (commonOptions.isStructured()) {
            commonOptions.print(Json.of("namespace", name()).withAll(Json.from(description)));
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
            listing(description.clients())
                    .fields("client")
                    .column("ADDRESS", each -> each.ip())
                    .fields("release", "status")
                    .text("MESSAGE", each -> each.message())
                    .print();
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
