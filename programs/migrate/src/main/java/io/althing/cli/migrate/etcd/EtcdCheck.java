package io.althing.cli.migrate.etcd;

import io.althing.cli.migrate.engine.Findings;
import io.althing.cli.migrate.engine.Findings.Level;
import io.althing.cli.migrate.engine.Waits;
import io.althing.client.Althing;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.regex.Pattern;

/// What `migrate check` reports about an etcd and its clients.
final class EtcdCheck {
    private static final Pattern CLIENT_VERSION = Pattern.compile("client_api_version=\"([^\"]+)\"");

    private EtcdCheck() {}

    static void run(Althing etcd, String addresses, Findings findings) throws IOException {
        String version = etcd.maintenance().status().await().version();
        boolean isKnown = version.matches("3\\.[4-7]\\..*");
        findings.add(
                isKnown ? Level.NOTE : Level.ERROR,
                "the source is etcd " + version + (isKnown ? "" : ": upgrade it to 3.4"));
        etcd.maintenance()
                .alarms()
                .await()
                .forEach(alarm -> findings.add(
                        Level.ERROR, "etcd has an alarm, and would refuse the way back: disarm it", alarm.kind()));
        findings.add(
                Level.WARNING,
                "after the switch, etcd gets a write for each revision of the cluster, and its clients no longer"
                        + " compact it: run it with --auto-compaction-retention, or its quota ends the way back");
        findings.add(
                Level.WARNING,
                "from the switch on, the cluster compacts the history of all its keys, and a rollback that of etcd,"
                        + " also outside --prefix: watches that are behind must then read their keys again");
        for (String user : etcd.access().users().await()) {
            findings.add(
                    Level.WARNING, "users and roles are not followed: copy them with `ctl migrate from etcd`", user);
            if (etcd.access().rolesOf(user).await().contains("root")) {
                findings.add(
                        Level.WARNING,
                        "users with the role root can write to etcd after the switch: stop such clients",
                        user);
            }
        }
        checkClients(addresses, findings);
    }

    /// Only etcd's metrics show the versions of its clients, and whether they use the v2 API.
    private static void checkClients(String addresses, Findings findings) throws IOException {
        String first = addresses.split(",", -1)[0];
        URI metrics = URI.create((first.contains("://") ? first : "http://" + first) + "/metrics");
        String text;
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            text = client.send(
                            HttpRequest.newBuilder(metrics)
                                    .timeout(Duration.ofSeconds(5))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (IOException _) {
            findings.add(Level.NOTE, "the versions of the clients are unknown, because " + metrics + " cannot be read");
            return;
        } catch (InterruptedException _) {
            throw Waits.interrupted();
        }
        CLIENT_VERSION
                .matcher(text)
                .results()
                .map(each -> each.group(1))
                .distinct()
                .forEach(version ->
                        findings.add(Level.NOTE, "clients of " + first + " report these API versions", version));
        if (text.contains("\netcd_http_received_total{")) {
            findings.add(Level.ERROR, "clients use etcd's v2 API, which the cluster lacks: move them to the v3 API");
        }
    }
}
