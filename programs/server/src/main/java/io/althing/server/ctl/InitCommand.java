package io.althing.server.ctl;

import io.althing.cli.command.CommandFailure;
import io.althing.cli.local.MasterKeyFile;
import io.althing.cli.terminal.PrivateFiles;
import io.althing.cli.terminal.Terminal;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.UsageException;
import io.althing.server.ctl.FlagCommand.Flag;
import io.althing.server.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;

/// `ctl init`: writes the settings, certificates and master key for the members of a new cluster,
/// and a set-up for Prometheus. It connects to no machine.
final class InitCommand {
    private static final String FOLDER = "althing-cluster";
    private static final String CONFIG_FOLDER = "/etc/althing";
    private static final String DATA_FOLDER = "/var/lib/althing/data";

    private static final List<Flag> FLAGS = List.of(
            Flag.of(
                    "backup-to",
                    "LOCATION",
                    "required: a directory that all members share, s3://bucket/prefix, or none"),
            Flag.of("protocols", "NAME,...", "the protocols to serve in addition to etcd's API and the native API"),
            Flag.of("dir", "DIR", "the folder to create; default: " + FOLDER),
            Flag.of("config-dir", "DIR", "where each machine will have its member's files; default: " + CONFIG_FOLDER),
            Flag.of("data-dir", "DIR", "where each member will store its data; default: " + DATA_FOLDER));

    private InitCommand() {}

    static CommandLine of(Terminal terminal) {
        return FlagCommand.of(
                terminal,
                "init",
                "Write the settings, certificates and master key for a new cluster on these hosts.",
                "HOST...",
                FLAGS,
                InitCommand::run);
    }

    private static String run(FlagValues arguments) throws IOException {
        ProductionPlan plan = plan(arguments);
        Path folder = Path.of(arguments.value("dir", FOLDER));
        if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
            throw CommandFailure.failed(folder + " exists already, and may hold the only copy of a cluster's keys."
                    + " Nothing was changed. Name a new folder with --dir");
        }
        write(plan, folder);
        var text = new StringBuilder("Wrote " + folder + ". Copy the files of each member to its machine:\n");
        for (String host : plan.hosts()) {
            text.append("  %s/*  to  %s:%s\n".formatted(folder.resolve(plan.name(host)), host, plan.configFolder()));
        }
        return text
                + """
                Clients connect with: --endpoints %s --cacert %s
                For alerts, create the user that docs/operate/monitor.md describes, and start Prometheus with %s
                The members' certificates are valid for %d years.
                Keep this folder secret, and keep a copy apart from the backups: a restore needs its file %s.
                Every client may do everything until you run 'ctl auth enable'.\
                """.formatted(
                                plan.endpoints(),
                                folder.resolve(ProductionPlan.AUTHORITY_FILE),
                                folder.resolve(PrometheusFiles.FOLDER).resolve(PrometheusFiles.SETTINGS_FILE),
                                CertificateAuthority.MEMBER_VALIDITY.getYears(),
                                ProductionPlan.MASTER_KEY_FILE);
    }

    /// Builds the members' settings, and checks them with the flag parser of `serve`, so that a
    /// mistake is reported here and not later on each machine.
    private static ProductionPlan plan(FlagValues arguments) {
        String backupTo = arguments.value("backup-to", "");
        if (backupTo.isEmpty()) {
            throw CommandFailure.misused("say where the backups go: --backup-to with a directory that all members"
                    + " share, or with s3://bucket/prefix. For a cluster without backups, give --backup-to none");
        }
        String protocols = arguments.value("protocols", "");
        var plan = new ProductionPlan(
                arguments.plain(),
                protocols.isEmpty() ? List.of() : List.of(protocols.split(",", -1)),
                backupTo,
                Path.of(arguments.value("config-dir", CONFIG_FOLDER)),
                Path.of(arguments.value("data-dir", DATA_FOLDER)));
        try {
            for (String host : plan.hosts()) {
                var _ = ServerConfig.of(plan.flags(host).entrySet().stream()
                        .map(flag -> "--" + flag.getKey() + "=" + flag.getValue())
                        .toList());
            }
        } catch (UsageException e) {
            throw CommandFailure.misused(String.valueOf(e.getMessage()));
        }
        return plan;
    }

    private static void write(ProductionPlan plan, Path folder) throws IOException {
        var authority = new CertificateAuthority();
        String masterKey = MasterKeyFile.withNewKey();
        authority.writeKey(folder.resolve("ca.key"));
        authority.writeCertificate(folder.resolve(ProductionPlan.AUTHORITY_FILE));
        PrivateFiles.write(folder.resolve(ProductionPlan.MASTER_KEY_FILE), masterKey);
        PrometheusFiles.write(plan, folder, authority);
        for (String host : plan.hosts()) {
            Path member = folder.resolve(plan.name(host));
            authority.writeCertificate(member.resolve(ProductionPlan.AUTHORITY_FILE));
            authority.issue(
                    plan.name(host),
                    Stream.of(host, "localhost", "127.0.0.1").distinct().toList(),
                    member.resolve(ProductionPlan.CERTIFICATE_FILE),
                    member.resolve(ProductionPlan.KEY_FILE));
            PrivateFiles.write(member.resolve(ProductionPlan.MASTER_KEY_FILE), masterKey);
            PrivateFiles.write(member.resolve(ProductionPlan.SETTINGS_FILE), plan.settingsText(host));
            PrivateFiles.write(member.resolve("althing.env"), """
                    # The systemd unit reads this file. Add settings here, or change those in althing.yaml.
                    ALTHING_CONFIG_FILE=%s
                    # The member's heap. The page on sizing says how much your data needs.
                    JVM_OPTIONS=-Xmx1g
                    # Members call applications only in these networks: for transactions, health checks and Kubernetes.
                    #ALTHING_PARTICIPANT_NETWORKS=10.0.0.0/8
                    #ALTHING_HEALTH_CHECK_NETWORKS=10.0.0.0/8
                    #ALTHING_WEBHOOK_NETWORKS=10.0.0.0/8
                    """.formatted(
                            plan.configFolder().resolve(ProductionPlan.SETTINGS_FILE)));
        }
    }
}
