package io.althing.bench.system;

import io.althing.bench.load.BenchOperation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Runs etcd as a compared system, either as installed or built from source.
public final class EtcdSystem implements ComparedSystem {
    private static final Pattern REQUIRED_VERSION = Pattern.compile("go\\.etcd\\.io/etcd/server/v3 v(\\S+)");

    private final String name;
    private final @Nullable Path source;
    private @Nullable Path built;

    private EtcdSystem(String name, @Nullable Path source) {
        this.name = name;
        this.source = source;
    }

    /// Returns the etcd that is on the path.
    public static EtcdSystem installed() {
        return new EtcdSystem("etcd", null);
    }

    /// Returns an etcd that is built with Go from a folder in `verification/bench/peers`. The
    /// system has the name of that folder.
    public static EtcdSystem current(Path source) {
        return new EtcdSystem(String.valueOf(source.getFileName()), source);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Optional<String> unavailableReason() {
        try {
            InstalledServers.find(source == null ? "etcd" : "go");
            if (source != null && built == null) {
                // Always run the build. Go skips the work if the program from an earlier run is current.
                Path program = source.toAbsolutePath().resolve("../../target/peers/" + name);
                GoBuild.build(source, program.normalize());
                built = program.normalize();
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of((source == null ? "" : "it cannot be built: ") + e.getMessage());
        }
    }

    @Override
    public String version() throws IOException {
        if (source == null) {
            return "etcd " + InstalledServers.version(InstalledServers.find("etcd"));
        }
        Matcher found = REQUIRED_VERSION.matcher(Files.readString(source.resolve("go.mod")));
        return "etcd " + (found.find() ? found.group(1) : "of an unknown version");
    }

    @Override
    public Set<BenchOperation> supportedOperations() {
        return EnumSet.allOf(BenchOperation.class);
    }

    @Override
    public SystemApi api() {
        return SystemApi.ETCD;
    }

    @Override
    public BenchCluster start(Path folder, int members) throws IOException {
        return EtcdLauncher.start(SystemApi.ETCD, folder, members, List.of(built == null ? "etcd" : built.toString()));
    }
}
