package io.althing.chaos.soak;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.admin.Access;
import io.althing.client.admin.Permission;
import io.althing.client.kv.Keys;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import io.althing.testkit.soak.SoakSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// Does the work of an operator in a soak test: it sets up users and backups, moves the leadership,
/// restores the backup, and reads the logs.
final class SoakOperator {
    private final TestCluster cluster;
    private final Path folder;
    private final Path keys;
    private final String rootPassword = UUID.randomUUID().toString();

    SoakOperator(TestCluster cluster, Path folder) {
        this.cluster = cluster;
        this.folder = folder;
        this.keys = folder.resolve("secret-keys");
    }

    Path backup() {
        return folder.resolve("backup");
    }

    /// Starts the members with encrypted backups, turns authentication on, and returns the value of
    /// [SoakSession#token].
    String startCluster() throws IOException {
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        Files.writeString(keys, "2020-01-01 " + Base64.getEncoder().encodeToString(key) + "\n");
        Files.setPosixFilePermissions(keys, PosixFilePermissions.fromString("rw-------"));
        cluster.withFlags("--backup-to=" + backup(), "--secret-keys=file:" + keys)
                .startAll()
                .enableAuthentication(rootPassword);
        try (Althing root = connect(cluster.leader())) {
            Access access = root.access();
            access.addUserWithoutPassword(SoakSession.USER).await();
            access.grantRole(SoakSession.USER, "root").await();
            String token = root.logins()
                    .createToken(SoakSession.USER, "soak", Duration.ofDays(30))
                    .await()
                    .secret();
            access.addRole("writer").await();
            access.grant("writer", new Permission(Permission.Kind.READWRITE, Keys.all()))
                    .await();
            access.addUser(SoakSession.SDK_USER, SoakSession.SDK_PASSWORD).await();
            access.grantRole(SoakSession.SDK_USER, "writer").await();
            // The clients of these protocols cannot log in.
            for (String user : List.of("anonymous@dns", "anonymous@seata")) {
                access.addUserWithoutPassword(user).await();
                access.grantRole(user, "writer").await();
            }
            return token;
        }
    }

    private Althing connect(int member) {
        return Althing.connect(
                List.of(cluster.url(member)), AlthingOptions.defaults().login("root", rootPassword));
    }

    void moveLeader(int leader, int successor) {
        try (Althing from = connect(leader);
                Althing to = connect(successor)) {
            from.maintenance()
                    .moveLeader(to.maintenance().status().await().id())
                    .await();
        }
    }

    /// Waits until the backup has all writes so far, stops the cluster, and returns the report of
    /// `ctl backup drill`. Throws if the backup has fallen behind, or cannot be restored.
    String restoreBackup() throws IOException {
        long index = cluster.metric(cluster.leader(), "etcd_server_proposals_applied_total");
        Polling.await(
                "the backup reaches the log entry " + index,
                () -> index > 0 && cluster.metric(cluster.leader(), "althing_backup_archived_index") >= index);
        cluster.close();
        return ServerProgram.ofProperty()
                .command(List.of("ctl", "backup", "drill", "--from=" + backup(), "--secret-keys=file:" + keys))
                .shortLived()
                .limit(Duration.ofMinutes(5))
                .run()
                .orThrow();
    }

    /// Returns the first line of each member's log that reports a bug.
    List<String> loggedDefects() throws IOException {
        List<String> defects = new ArrayList<>();
        for (int member = 0; member < cluster.size(); member++) {
            try (Stream<String> lines = Files.lines(cluster.log(member))) {
                lines.filter(line -> line.matches(".*event=(\\w+_defect|apply_failed|event_loop_read).*"))
                        .limit(1)
                        .forEach(defects::add);
            }
        }
        return defects;
    }
}
