package io.althing.server.initial;

import io.althing.cli.migrate.initial.InitialItem;
import io.althing.cli.migrate.load.InitialContent;
import io.althing.cli.migrate.load.InitialPath;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.Member;
import io.althing.node.MemberStartException;
import io.althing.node.environment.Environment;
import io.althing.node.runtime.MemberStartup;
import io.althing.platform.waiting.ClientGate;
import io.althing.server.config.EnabledProtocol;
import io.althing.server.config.ServerConfig;
import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Decides whether a start loads the files of `--init`, and reads them.
///
/// A founding member that has the flag at its first start creates the file `init-pending`, before
/// it stores its identity. It deletes the file when the cluster has the data. So a start continues
/// the load after a crash, and a member of an existing cluster never begins one.
public final class InitialStart {
    private static final System.Logger LOG = System.getLogger(InitialStart.class.getName());
    private static final String PENDING = "init-pending";

    private final Path pending;
    private final boolean isFirstStart;
    private final @Nullable InitialPlan plan;

    private InitialStart(Path pending, boolean isFirstStart, @Nullable InitialPlan plan) {
        this.pending = pending;
        this.isFirstStart = isFirstStart;
        this.plan = plan;
    }

    /// Reads and checks the files if this start may have to load them. It writes nothing.
    ///
    /// @throws MemberStartException if a file is bad; the message has its name and line
    public static InitialStart prepare(ServerConfig config) throws MemberStartException {
        Path pending = config.storage().directory().resolve(PENDING);
        List<InitialPath> paths = config.initialCluster().initialData();
        if (paths.isEmpty()) {
            return withoutFiles(config);
        }
        boolean isFirstStart =
                MemberStartup.storedIdentity(config.storage().directory()).isEmpty();
        // With a file of members, it turns out only later whether this member founds the cluster.
        boolean isJoining =
                config.initialCluster().isJoining() && config.initialCluster().membersFile() == null;
        if (isFirstStart ? isJoining : !Files.exists(pending)) {
            logSkipped();
            return withoutFiles(config);
        }
        try {
            var names = new InitialContent.Names(
                    setting(config, "nacos", "organisation"),
                    setting(config, "apollo", "organisation"),
                    setting(config, "apollo", "environment"));
            InitialContent data = InitialContent.read(paths, names);
            var plan = InitialPlan.of(
                    data, config.requestMaxBytes(), config.storage().quota());
            logNotes(config, data);
            return new InitialStart(pending, isFirstStart, plan);
        } catch (IOException e) {
            throw new MemberStartException("--init: " + FileErrors.explain(e) + ". Nothing was loaded");
        }
    }

    /// Returns the start of a member that loads nothing itself.
    public static InitialStart withoutFiles(ServerConfig config) {
        return new InitialStart(config.storage().directory().resolve(PENDING), false, null);
    }

    static void logSkipped() {
        LOG.log(
                System.Logger.Level.INFO,
                "event=init_skipped note=\"--init loads its files only into a new cluster, and this one exists."
                        + " Load changed files with `ctl migrate from`, or delete the data to start again\"");
    }

    /// Returns a protocol's setting for a name, which is `default` if the protocol is off.
    private static String setting(ServerConfig config, String protocol, String name) {
        return config.protocols().stream()
                .filter(enabled -> enabled.name().equals(protocol))
                .flatMap(enabled -> enabled.module().settings().stream()
                        .filter(setting -> setting.name().equals(name))
                        .map(setting -> String.valueOf(enabled.settings().get(setting))))
                .findFirst()
                .orElse("default");
    }

    private static void logNotes(ServerConfig config, InitialContent data) {
        data.notes().forEach(note -> LOG.log(System.Logger.Level.INFO, "event=init_left_out note=\"{0}\"", note));
        Set<String> protocols = new TreeSet<>();
        data.items().stream().map(InitialItem::kind).forEach(protocols::add);
        config.protocols().stream().map(EnabledProtocol::name).forEach(protocols::remove);
        for (String protocol : protocols) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=init_protocol_off note=\"the data for {0} is loaded, but this member does not serve that"
                            + " protocol: add it to --protocols\"",
                    protocol);
        }
    }

    /// Records that the load is due. Call this method before the member stores its identity.
    ///
    /// @param isFounder whether the member is one of the initial members of its cluster
    public void record(boolean isFounder) throws MemberStartException {
        if (isFirstStart && !isFounder) {
            logSkipped();
        } else if (isFirstStart) {
            try {
                Path directory = Objects.requireNonNull(pending.toAbsolutePath().getParent());
                var disk = new LocalDisk();
                disk.createDirectories(directory);
                Files.write(pending, new byte[0]);
                disk.syncDirectory(directory);
            } catch (IOException e) {
                throw new MemberStartException(FileErrors.explain(e));
            }
        }
    }

    /// Keeps the gate closed until the cluster has the data, if the load is due. Does not block.
    public void begin(Member member, ClientGate gate, Environment environment) {
        if (Files.exists(pending)) {
            gate.hold(
                    "the cluster has not yet loaded its initial data (--init)",
                    InitialLoader.start(member, environment, plan, pending));
        }
    }
}
