package io.althing.bench.system;

import io.althing.bench.load.BenchOperation;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/// Runs Althing as built from this source tree, in the same way as its launcher does.
public final class AlthingSystem implements ComparedSystem {
    private final Path program;
    private final SystemApi systemApi;
    private final List<String> jvmOptions;

    /// Describes the system, without starting it.
    ///
    /// @param program the folder that contains `althing.jar`
    /// @param systemApi the API that clients use: [SystemApi#ALTHING] or [SystemApi#ZOOKEEPER]
    /// @param jvmOptions additional options for each member's JVM
    public AlthingSystem(Path program, SystemApi systemApi, List<String> jvmOptions) {
        this.program = program;
        this.systemApi = systemApi;
        this.jvmOptions = List.copyOf(jvmOptions);
    }

    @Override
    public String name() {
        return "althing";
    }

    @Override
    public Optional<String> unavailableReason() {
        return Files.exists(program.resolve("althing.jar"))
                ? Optional.empty()
                : Optional.of("no program in " + program + ": build the server module first");
    }

    @Override
    public String version() {
        return "Althing as built" + (systemApi == SystemApi.ZOOKEEPER ? ", with ZooKeeper's protocol" : "");
    }

    @Override
    public Set<BenchOperation> supportedOperations() {
        return systemApi == SystemApi.ZOOKEEPER ? ZooKeeperConnection.OPERATIONS : EnumSet.allOf(BenchOperation.class);
    }

    @Override
    public SystemApi api() {
        return systemApi;
    }

    @Override
    public BenchCluster start(Path folder, int members) throws IOException {
        List<String> command = ServerProgram.in(program).javaCommand(jvmOptions);
        command.add("serve");
        return systemApi == SystemApi.ZOOKEEPER
                ? EtcdLauncher.startForZooKeeper(folder, members, command)
                : EtcdLauncher.start(SystemApi.ALTHING, folder, members, command);
    }

    /// Starts a cluster with additional flags. `flags` receives each member's index; the member
    /// with index 0 is named `m1`.
    public BenchCluster start(Path folder, int members, IntFunction<List<String>> flags) throws IOException {
        List<String> command = ServerProgram.in(program).javaCommand(jvmOptions);
        command.add("serve");
        return EtcdLauncher.start(SystemApi.ALTHING, folder, members, command, flags);
    }
}
