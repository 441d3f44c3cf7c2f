package io.althing.server.ctl;

import io.althing.cli.terminal.PrivateFiles;
import io.althing.format.json.JsonTrees;
import io.althing.server.tls.CertificateAuthority;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Objects;
import java.util.stream.Collectors;

/// Writes the folder with which Prometheus monitors a cluster of `ctl init`. Its files name each
/// other by relative paths, so the folder can be copied anywhere.
final class PrometheusFiles {
    static final String FOLDER = "prometheus";
    static final String SETTINGS_FILE = "prometheus.yml";

    private static final String ALERTS_FILE = "alerts.yml";
    private static final int PASSWORD_BYTES = 24;

    private PrometheusFiles() {}

    /// Writes the files below the folder of a cluster.
    static void write(ProductionPlan plan, Path cluster, CertificateAuthority authority) throws IOException {
        Path folder = cluster.resolve(FOLDER);
        String targets =
                plan.clientAddresses().stream().map(JsonTrees::write).collect(Collectors.joining(", ", "[", "]"));
        PrivateFiles.write(folder.resolve(SETTINGS_FILE), settings(JsonTrees.write(jobOf(cluster)), targets));
        authority.writeCertificate(folder.resolve(ProductionPlan.AUTHORITY_FILE));
        byte[] password = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(password);
        PrivateFiles.write(folder.resolve("password"), HexFormat.of().formatHex(password) + "\n");
        try (InputStream alerts = Objects.requireNonNull(PrometheusFiles.class.getResourceAsStream(ALERTS_FILE))) {
            PrivateFiles.write(folder.resolve(ALERTS_FILE), new String(alerts.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private static String settings(String job, String targets) {
        return """
                # Scrapes the members of one cluster. If you have a Prometheus already, copy the entries of
                # `rule_files` and `scrape_configs` into its configuration. docs/operate/monitor.md has all steps.
                global:
                  scrape_interval: 15s
                  evaluation_interval: 15s
                rule_files:
                  - alerts.yml
                scrape_configs:
                  # The alerts take each job whose name begins with "althing" for one cluster.
                  - job_name: %s
                    scheme: https
                    tls_config:
                      ca_file: ca.crt
                    # Without this login, members leave out the samples about topics, consumer groups and teams.
                    basic_auth:
                      username: prometheus
                      password_file: password
                    static_configs:
                      - targets: %s
                # Without an Alertmanager, Prometheus shows alerts only on its own page.
                #alerting:
                #  alertmanagers:
                #    - static_configs:
                #        - targets: ["localhost:9093"]
                """.formatted(job, targets);
    }

    /// Names the job after the folder, so that the jobs of two clusters can be in one Prometheus.
    private static String jobOf(Path cluster) {
        String name = String.valueOf(cluster.getFileName());
        return name.startsWith("althing") ? name : "althing-" + name;
    }
}
