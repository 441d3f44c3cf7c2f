package io.althing.agent.node.runtime;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Runs the command of a container as a plain process, without isolation. The image is not used.
/// Each container has a root directory, which is its default working directory, and each
/// `mountPath` becomes a link below that root.
public final class ProcessRuntime implements ContainerRuntime, PodSandbox {
    private static final System.Logger LOG = System.getLogger(ProcessRuntime.class.getName());

    private final Path records;
    private final String marker;
    private final String searchPath;
    private final int user;
    private final int group;

    /// @param records the directory in which the pids of the running containers are recorded
    /// @param searchPath the `PATH` of containers that do not set their own
    public ProcessRuntime(Path records, String searchPath) throws IOException {
        this.records = Files.createDirectories(records).toRealPath();
        this.marker = UUID.nameUUIDFromBytes(this.records.toString().getBytes(StandardCharsets.UTF_8)) + "/";
        this.searchPath = searchPath;
        // Find the agent's uid from the owner of a new file. The directory itself may have been created by another
        // user.
        Path probe = Files.createTempFile(this.records, "", "");
        this.user = PodFiles.ownerOf(probe);
        this.group = Files.exists(Path.of("/proc/self"))
                ? (Integer) Files.getAttribute(Path.of("/proc/self"), "unix:gid")
                : 0;
        Files.delete(probe);
    }

    @Override
    public String name() {
        return "process://" + Runtime.version().feature();
    }

    @Override
    public boolean isolates() {
        return false;
    }

    @Override
    public PodSandbox open(JsonNode pod) {
        return this;
    }

    @Override
    public RunningContainer start(ContainerSpec spec, Consumer<InputStream> output) throws ContainerException {
        if (spec.command().isEmpty()) {
            throw new ContainerException(
                    "CreateContainerError",
                    "no command specified: this node runs plain processes and does not pull the image \""
                            + spec.container().path("image").asText()
                            + "\". Set command to a program that is installed on the node,"
                            + " or start the agent with --containers");
        }
        PrivateView.Holder holder = null;
        try {
            ContainerLauncher launcher = ContainerLauncher.of(spec.privileges(), user);
            prepareRoot(spec);
            launcher.prepare(spec);
            String ownMarker = marker + spec.id() + "/";
            Map<String, String> environment = new TreeMap<>(Map.ofEntries(
                    Map.entry("PATH", searchPath),
                    Map.entry("LANG", "C.UTF-8"),
                    Map.entry("HOME", spec.root().toString()),
                    Map.entry("TMPDIR", spec.root().resolve("tmp").toString())));
            environment.putAll(spec.environment());
            environment.put(ProcessTrees.VARIABLE, ownMarker);
            if (spec.view() instanceof PrivateView view) {
                holder = view.open(user, group, ownMarker);
                launcher = launcher.with(holder.entry());
            }
            var container = new ProcessContainer(
                    launcher, environment, workingDirectory(spec), ownMarker, records.resolve(spec.id()), holder);
            container.start(
                    Stream.concat(spec.command().stream(), spec.arguments().stream())
                            .toList(),
                    output);
            return container;
        } catch (IOException | IllegalArgumentException e) {
            if (holder != null) {
                holder.kill();
            }
            throw new ContainerException(ContainerException.START_ERROR, String.valueOf(e.getMessage()));
        }
    }

    /// Tests whether containers can get a [PrivateView] on this machine. Returns the reason if they
    /// cannot, and otherwise the empty string.
    ///
    /// @param scratch a directory that the test may create and delete
    public String obstacleToViews(Path scratch) {
        try {
            Path account = Files.createDirectories(scratch.resolve("account"));
            var view = new PrivateView(
                    "test", Files.writeString(account.resolve("token"), ""), account, scratch.resolve("run"));
            PrivateView.Holder holder = view.open(user, group, marker);
            try {
                ContainerLauncher.outputOf(new ContainerLauncher(List.of(), null, holder.entry())
                        .builder(List.of("/bin/cat", PrivateView.ACCOUNT_PATH + "/token"), Map.of(), scratch));
            } finally {
                holder.kill();
                PodFiles.delete(scratch);
            }
            return "";
        } catch (IOException e) {
            return "the agent needs Linux with unshare, and root or user namespaces (" + e.getMessage() + ")";
        }
    }

    /// Recreates the container's root directory with the links to its volumes. As in a real
    /// container, only the volumes survive a restart.
    private static void prepareRoot(ContainerSpec spec) throws IOException {
        PodFiles.delete(spec.root());
        Files.createDirectories(spec.root());
        List<Path> links = new ArrayList<>();
        for (Map.Entry<String, ContainerSpec.Mount> mount : new TreeMap<>(spec.mounts()).entrySet()) {
            Path link = PodFiles.below(spec.root(), mount.getKey());
            if (link.equals(spec.root()) || links.stream().anyMatch(link::startsWith)) {
                throw new IOException("the mountPath " + mount.getKey() + " is / or within another mountPath,"
                        + " which a node of plain processes cannot provide");
            }
            Files.createDirectories(link.getParent());
            links.add(Files.createSymbolicLink(link, mount.getValue().source()));
        }
        if (!Files.exists(spec.root().resolve("tmp"))) {
            Files.createDirectory(spec.root().resolve("tmp"));
        }
    }

    /// Resolves `workingDir`. It looks below the container's root first, where the volumes are, and
    /// then on the node.
    private static Path workingDirectory(ContainerSpec spec) throws IOException {
        Path own = PodFiles.below(spec.root(), spec.workingDirectory());
        Path directory = Files.isDirectory(own) ? own : spec.root().resolve(spec.workingDirectory());
        if (!Files.isDirectory(directory)) {
            throw new IOException(
                    "the workingDir " + spec.workingDirectory() + " is neither in a volume nor on the node");
        }
        return directory;
    }

    @Override
    public int removeLeftovers() {
        List<ProcessHandle> recorded = new ArrayList<>();
        List<File> files = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(records)) {
            for (Path file : entries) {
                ProcessContainer.recorded(Files.readString(file)).ifPresent(recorded::add);
                files.add(file.toFile());
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "event=process_ids_not_read reason=\"{0}\"", e.toString());
        }
        int count = ProcessTrees.kill(recorded, marker);
        files.forEach(File::delete);
        return count;
    }
}
