package io.althing.server.ctl;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.ConfirmOption;
import io.althing.client.Althing;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The commands `team export`, `team restore` and `team delete-data`. This class only declares
/// their arguments, because `ctl.jar` must be able to list them without the server's libraries.
final class TeamDataCommand extends ClusterCommand {
    enum Kind {
        EXPORT,
        RESTORE,
        DELETE
    }

    private final Kind kind;
    private final ConfirmOption confirmOption = new ConfirmOption();
    private final Map<String, String> flags = new TreeMap<>();
    private String team = "";

    TeamDataCommand(Kind kind) {
        this.kind = kind;
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments.parameter("NAME", "the team", value -> team = value);
        switch (kind) {
            case EXPORT -> {
                arguments.name(
                        "export", "Write a team's data in all features to a file, from the cluster or a backup.");
                arguments.parameter("FILE", "the file to write", value -> flags.put("file", value));
                declareBackup(arguments);
            }
            case RESTORE -> {
                arguments.name(
                        "restore", "Restore a team's data to a moment or from an export. Other teams do not change.");
                option(arguments, flags, "file", "FILE", "a file from `team export`");
                declareBackup(arguments);
                confirmOption.declare(arguments);
            }
            case DELETE -> {
                arguments.name("delete-data", "Delete a team's data in all features. Its users and roles stay.");
                confirmOption.declare(arguments);
            }
        }
    }

    private void declareBackup(Arguments arguments) {
        option(arguments, flags, "from", "DIR|s3://BUCKET/PREFIX", "location of the backups");
        declareSource(arguments, flags, "with --from");
    }

    /// Declares the options with which a backup or an encrypted file is read.
    ///
    /// @param flags receives the values, by name
    /// @param when tells the user when a moment can be selected
    static void declareSource(Arguments arguments, Map<String, String> flags, String when) {
        option(arguments, flags, "at", "TIME|latest", when + ": the state at this time");
        option(arguments, flags, "revision", "N", when + ": the state at this revision");
        option(arguments, flags, "cluster", "ID", "the cluster, if the location has backups of several");
        option(arguments, flags, "s3-endpoint", "URL", "URL of S3-compatible storage; AWS by default");
        option(arguments, flags, "s3-region", "NAME", "region of the bucket");
        option(
                arguments,
                flags,
                "secret-keys",
                "file:PATH",
                "the master keys, as for `serve`; ALTHING_SECRET_KEYS by default");
        option(arguments, flags, "work-dir", "DIR", "where to create the temporary folder");
        arguments.flag(
                "--allow-unencrypted",
                "with --secret-keys: also accept unencrypted files",
                value -> flags.put("allow-unencrypted", value.toString()));
        arguments.flag(
                "--allow-plaintext",
                "allow --s3-endpoint to be http on a trusted network",
                value -> flags.put("allow-plaintext", value.toString()));
    }

    private static void option(
            Arguments arguments, Map<String, String> flags, String name, String label, String description) {
        arguments.option("--" + name, label, description, value -> flags.put(name, value));
    }

    @Override
    protected void execute(Althing althing) {
        flags.putIfAbsent("secret-keys", commonOptions.terminal().variable("ALTHING_SECRET_KEYS"));
        flags.values().removeIf(value -> value == null || value.isEmpty());
        if (!flags.containsKey("from") && (flags.containsKey("at") || flags.containsKey("revision"))) {
            throw CommandFailure.misused(
                    "--at and --revision select a moment in a backup: give its location with --from");
        }
        if (kind == Kind.RESTORE && flags.containsKey("from") == flags.containsKey("file")) {
            throw CommandFailure.misused(
                    "give either --from with the location of the backups, or --file with an export");
        }
        new TeamData(althing, commonOptions, team, new FlagValues(List.of(), flags))
                .run(kind, what -> commonOptions.confirm(what, confirmOption.isConfirmed()));
    }
}
