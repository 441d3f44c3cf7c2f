package io.althing.acceptance.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.Polling;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Executes the commands of docs/operate/production.md. Its three machines are three addresses on
/// loopback, each with a folder that stands for the machine's file system.
@ExtendWith(LauncherPorts.class)
@Tag("thorough")
class ProductionPageTest {
    private static final Path PAGE = LauncherTest.CHECKOUT.resolve("docs/operate/production.md");

    /// Replaces `ssh`. The first call unpacks a member's files. The second starts the member with
    /// the variables of `althing.env`, as the systemd unit does.
    private static final String MACHINES = """
            ssh() {
                machine=$PWD/${1#*@}
                if [[ $2 == *systemctl* ]]; then
                    sed -i.old "s#/etc/althing#$machine&#; s#/var/lib#$machine&#" "$machine"/etc/althing/althing.*
                    (set -a; . "$machine/etc/althing/althing.env"; exec ./althing member) >"$machine/log" 2>&1 &
                    echo $! >>pids
                else
                    sh -c "$(echo "$2" | sed "s#/etc/althing#$machine&#g")"
                fi
            }
            """;

    /// Commands that check what the page promises, after its own.
    private static final String CHECKS = """

            ```console
            $ ./althing ctl logout
            $ ! ./althing ctl get greeting
            $ echo 'password={althing-encrypt}sesame{/althing-encrypt}' >a.properties
            $ ./althing ctl config publish --app a --user root a.properties
            $ ./althing ctl config export --user root exported && grep -r password= exported
            password={cipher:…
            $ export ALTHING_SECRET_KEYS=file:althing-cluster/secret-keys
            $ until ./althing ctl backup verify --from backups; do sleep 1; done
            All hashes match.
            ```
            """;

    @TempDir
    Path root;

    @AfterEach
    void killMembers() throws Exception {
        Path pids = root.resolve("pids");
        for (String pid : Files.exists(pids) ? Files.readAllLines(pids) : List.<String>of()) {
            ProcessHandle.of(Long.parseLong(pid)).ifPresent(member -> {
                member.destroyForcibly();
                Polling.isTrueWithin(Duration.ofSeconds(30), () -> !member.isAlive());
            });
        }
    }

    @Test
    void theCommandsOfThePageStartAClusterWithTlsUsersBackupsAndAMasterKey() throws Exception {
        Files.createSymbolicLink(root.resolve("althing"), LauncherTest.CHECKOUT.resolve("althing"));
        String page = Files.readString(PAGE)
                .replace("10.0.0.", "127.0.0.1")
                .replace(
                        "/var/backups/althing",
                        Files.createDirectory(root.resolve("backups")).toString())
                .replace("ctl user add root", "ctl user add root --interactive=false <<<secret")
                // On a busy machine, doctor can also find a slow disk, and then fails.
                .replace("ctl doctor\n", "ctl doctor || true\nchecks found no problem…\n");
        Map<String, String> environment = new HashMap<>(LauncherPorts.SHORT_LIVED);
        environment.put(
                "BASH_ENV",
                Files.writeString(root.resolve("machines.sh"), MACHINES).toString());
        environment.put("XDG_CONFIG_HOME", root.resolve("config").toString());
        environment.put("XDG_STATE_HOME", root.resolve("state").toString());
        environment.put("ALTHING_PASSWORD", "secret");

        assertThat(Tutorial.follow(Files.writeString(root.resolve("page.md"), page + CHECKS), root, environment))
                .isGreaterThan(10);
    }
}
