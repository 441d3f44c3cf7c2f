package io.althing.protocol.zookeeper;

import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolModule;
import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolPort;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.team.TeamNames;
import io.althing.protocol.zookeeper.admin.TextCommands;
import io.althing.protocol.zookeeper.connection.ConnectionOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Declares the name, the settings and the port of the ZooKeeper protocol, and starts the protocol.
public final class ZooKeeperProtocolModule implements ProtocolModule {
    static final ProtocolSetting<List<ListenUrl>> LISTEN_URLS =
            ProtocolSetting.tcp("listen-urls", 2181, "where ZooKeeper's clients connect");
    static final ProtocolSetting<Integer> JUTE_MAXBUFFER = ProtocolSetting.number(
            "jute-maxbuffer", 0xfffff, 1 << 10, 0xfffff, "most bytes of a request, as ZooKeeper's jute.maxbuffer");
    static final ProtocolSetting<Duration> MIN_SESSION_TIMEOUT = ProtocolSetting.duration(
            "min-session-timeout", "4s", Duration.ofMillis(100), "shortest session timeout that a client gets");
    static final ProtocolSetting<Duration> MAX_SESSION_TIMEOUT = ProtocolSetting.duration(
            "max-session-timeout", "40s", Duration.ofMillis(100), "longest session timeout that a client gets");
    static final ProtocolSetting<Boolean> LINEARIZABLE_READS = ProtocolSetting.flag(
            "linearizable-reads", false, "whether reads never return an old state, as after a sync");
    static final ProtocolSetting<String> TEXT_COMMANDS = ProtocolSetting.text(
            "four-letter-words",
            "conf,isro,mntr,ruok,srvr,stat",
            "enabled four-letter commands, comma-separated; * for all");
    static final ProtocolSetting<String> SUPER_DIGEST = ProtocolSetting.text(
            "super-digest", "", "superuser as user:hash, as in digest ACLs; ACLs do not apply to it");
    static final ProtocolSetting<String> SASL_USERS =
            ProtocolSetting.file("sasl-users", "file with a line user=password for each user of SASL DIGEST-MD5");

    @Override
    public String name() {
        return "zookeeper";
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(
                LISTEN_URLS,
                JUTE_MAXBUFFER,
                MIN_SESSION_TIMEOUT,
                MAX_SESSION_TIMEOUT,
                LINEARIZABLE_READS,
                TEXT_COMMANDS,
                SUPER_DIGEST,
                SASL_USERS);
    }

    @Override
    public List<ProtocolPort> ports() {
        return List.of(ProtocolPort.of(LISTEN_URLS)
                .withHint("connect string ", "", ",")
                .withVariable("ZOOKEEPER_CONNECT_STRING", "", ","));
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("Connect with the chroot /{team}, and log in with the digest USER:PASSWORD.");
    }

    @Override
    public Protocol start(ProtocolContext context, ProtocolSettings settings) throws IOException {
        if (settings.get(MIN_SESSION_TIMEOUT).compareTo(settings.get(MAX_SESSION_TIMEOUT)) > 0) {
            throw new IOException("--zookeeper-min-session-timeout is longer than --zookeeper-max-session-timeout:"
                    + " change one of them");
        }
        return new ZooKeeperProtocol(
                context,
                new ConnectionOptions(
                        settings.get(JUTE_MAXBUFFER),
                        settings.get(MIN_SESSION_TIMEOUT),
                        settings.get(MAX_SESSION_TIMEOUT),
                        settings.get(LINEARIZABLE_READS),
                        settings.get(SUPER_DIGEST),
                        saslPasswords(settings.get(SASL_USERS))),
                new TextCommands(
                        Set.copyOf(List.of(settings.get(TEXT_COMMANDS).split("\\s*,\\s*"))),
                        settings.get(LISTEN_URLS),
                        settings.get(MIN_SESSION_TIMEOUT),
                        settings.get(MAX_SESSION_TIMEOUT)));
    }

    /// Reads the SASL passwords by user name from a file with lines of the form `user=password`.
    ///
    /// @param file the path of the file, or an empty string if there are no SASL users
    private static Map<String, String> saslPasswords(String file) throws IOException {
        var passwords = new TreeMap<String, String>();
        for (String line : file.isEmpty() ? List.<String>of() : Files.readAllLines(Path.of(file))) {
            int separator = line.indexOf('=');
            if (separator > 0 && !line.startsWith("#")) {
                passwords.put(
                        line.substring(0, separator).strip(),
                        line.substring(separator + 1).strip());
            }
        }
        return passwords;
    }
}
