package io.althing.server.ctl;

import io.althing.api.mapping.Plural;
import io.althing.backup.Backup;
import io.althing.backup.BackupCatalog;
import io.althing.backup.BackupVerification;
import io.althing.backup.FullBackupName;
import io.althing.backup.storage.BackupStorage;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.terminal.ByteSize;
import io.althing.cli.terminal.Terminal;
import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/// `backup list` and `backup verify`: which points can be restored, and whether the files are
/// intact.
final class BackupCommands {
    private BackupCommands() {}

    static CommandLine of(FileCommands.ServeFlagParser server, Terminal terminal) {
        return CommandGroup.of(
                FlagCommand.of(
                        terminal,
                        "list",
                        "List the full backups and log ranges that can be restored.",
                        "",
                        BackupSource.FLAGS,
                        BackupCommands::list),
                FlagCommand.of(
                        terminal,
                        "verify",
                        "Read and decrypt all backups, and verify their hashes.",
                        "",
                        BackupSource.FLAGS_WITH_KEYS,
                        BackupCommands::verify),
                BackupDrill.of(server, terminal));
    }

    private static String list(FlagValues flagValues) throws IOException {
        try (BackupStorage backupStorage = BackupSource.open(flagValues)) {
            List<String> lines = new ArrayList<>();
            for (Backup each : BackupSource.all(backupStorage, flagValues)) {
                list(each, lines);
            }
            return String.join("\n", lines);
        }
    }

    private static void list(Backup backup, List<String> lines) throws IOException {
        BackupCatalog backupCatalog = backup.catalog();
        lines.add("cluster " + backup.cluster() + " in " + backup.storage() + ":");
        for (Map.Entry<FullBackupName, Long> each : backupCatalog.fullBackups().entrySet()) {
            FullBackupName full = each.getKey();
            lines.add("  full copy  " + full.time() + "  revision " + full.revision() + ", entry " + full.index() + ", "
                    + ByteSize.of(each.getValue()) + ", " + encryption(backup, full));
        }
        long end = -1;
        for (BackupCatalog.Run run : backupCatalog.runs()) {
            if (end >= 0) {
                lines.add("  missing    entries " + (end + 1) + " to " + (run.firstIndex() - 1));
            }
            lines.add("  log        " + run.from() + " to " + run.to() + "  up to revision " + run.revision()
                    + ", entries " + run.firstIndex() + " to " + run.lastIndex() + ", "
                    + ByteSize.of(run.bytes()) + " in " + run.segments()
                    + (run.segments() == 1 ? " piece" : " pieces"));
            end = run.lastIndex();
        }
        backupCatalog
                .unfinished()
                .forEach(each -> lines.add(
                        "  unfinished " + each.time() + "  a full copy that is being written, or was given up"));
    }

    private static String encryption(Backup backup, FullBackupName full) {
        try {
            String masterKey = backup.masterKeyOf(full);
            return masterKey.isEmpty() ? "not encrypted" : "master key " + masterKey;
        } catch (IOException e) {
            return "unreadable: " + FileErrors.explain(e);
        }
    }

    private static String verify(FlagValues flagValues) throws IOException {
        try (BackupStorage backupStorage = BackupSource.open(flagValues)) {
            List<String> lines = new ArrayList<>();
            List<String> faults = new ArrayList<>();
            for (Backup each : BackupSource.all(backupStorage, flagValues)) {
                BackupVerification.Findings findings = BackupVerification.of(each);
                lines.add("cluster " + each.cluster() + ": " + findings.fullBackups() + " full copies and "
                        + findings.segments() + " pieces of the log, " + ByteSize.of(findings.bytes())
                        + " read");
                if (!each.cipher().hasKeys() && findings.faults().isEmpty()) {
                    lines.add("  note: the backup is not encrypted, so its hashes reveal damage but no forgery");
                }
                findings.gaps().forEach(gap -> lines.add("  note: " + gap));
                findings.faults().forEach(fault -> lines.add("  fault: " + fault));
                faults.addAll(findings.faults());
            }
            if (!faults.isEmpty()) {
                throw CommandFailure.failed(
                        Plural.of(faults.size(), "fault") + " in the backups:\n" + String.join("\n", lines));
            }
            return String.join("\n", lines) + "\nAll hashes match.";
        }
    }
}
