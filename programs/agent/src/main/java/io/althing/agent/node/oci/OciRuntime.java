package io.althing.agent.node.oci;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.runtime.ContainerException;
import io.althing.agent.node.runtime.ContainerRuntime;
import io.althing.agent.node.runtime.ContainerSpec;
import io.althing.agent.node.runtime.ImageRequest;
import io.althing.agent.node.runtime.PodFiles;
import io.althing.agent.node.runtime.PodNetwork;
import io.althing.agent.node.runtime.PodSandbox;
import io.althing.agent.node.runtime.PrivateView;
import io.althing.agent.node.runtime.ResolverFile;
import io.althing.agent.node.runtime.RunningContainer;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs each container from its image with `runc`. If the machine lacks something, the agent still
/// starts, and the status of each pod says what is missing.
public final class OciRuntime implements ContainerRuntime {
    private static final System.Logger LOG = System.getLogger(OciRuntime.class.getName());
    private static final List<String> PROGRAMS =
            List.of("runc", "skopeo", "umoci", "slirp4netns", "ptp", "ip", "iptables", "iptables-restore");

    /// @param defaults the output of `runc spec`
    private record Machine(JsonNode defaults, KernelRights rights, ImageStore images, CniNetwork network) {}

    private final HostPrograms programs;
    private final OciSettings settings;
    private final Path bundles;
    private @Nullable Machine machine;
    private String obstacle = "";
    private String version = "unknown";

    /// Whether it is certain that no container of an earlier agent runs.
    private volatile boolean isClean;

    public OciRuntime(Path directory, String searchPath, OciSettings settings) throws IOException {
        this.bundles = Files.createDirectories(directory.resolve("bundles"));
        this.programs = new HostPrograms(searchPath + ":" + CniNetwork.PLUGINS, directory.toRealPath());
        this.settings = settings;
        try {
            this.machine = prepare();
        } catch (IOException e) {
            this.obstacle = "this node cannot run containers: " + e.getMessage();
            LOG.log(System.Logger.Level.WARNING, "event=containers_unavailable reason=\"{0}\"", obstacle);
        }
    }

    private Machine prepare() throws IOException {
        List<String> missing =
                PROGRAMS.stream().filter(each -> programs.find(each).isEmpty()).toList();
        if (!missing.isEmpty()) {
            throw new IOException("the agent's PATH lacks " + String.join(", ", missing)
                    + ". Run `apt install runc skopeo umoci slirp4netns containernetworking-plugins iproute2`,"
                    + " and restart the agent as root");
        }
        version = programs.run("runc", "--version").replaceFirst("(?s)runc version (\\S+).*", "$1");
        Path defaults = programs.directory().resolve("config.json");
        Files.deleteIfExists(defaults);
        Files.createDirectories(programs.directory().resolve("shm"));
        programs.run("runc", "--root=states", "spec");
        return new Machine(
                ObjectJson.MAPPER.readTree(defaults.toFile()),
                KernelRights.ofMachine(programs),
                new ImageStore(programs, settings, programs.directory().toFile()::getUsableSpace),
                new CniNetwork(programs));
    }

    @Override
    public String name() {
        return "runc://" + version;
    }

    @Override
    public boolean isolates() {
        return true;
    }

    @Override
    public @Nullable PodNetwork network() {
        return machine == null ? null : machine.network;
    }

    @Override
    public void admit(ObjectNode pod) throws ContainerException {
        if (!pod.at("/spec/hostNetwork").asBoolean()
                && pod.path("spec").findValues("hostPort").stream().anyMatch(each -> each.asInt() != 0)) {
            throw ContainerException.ofConfiguration(
                    "a container cannot have a hostPort. Use a Service with a node port, or hostNetwork");
        }
    }

    @Override
    public PodSandbox open(JsonNode pod) throws IOException {
        if (machine == null) {
            throw new IOException(obstacle);
        }
        var sandbox = new Sandbox(machine, pod);
        try {
            if (!pod.at("/spec/hostNetwork").asBoolean()) {
                sandbox.address = machine.network.attach(Metadata.uid(pod), sandbox.namespaces);
            }
            return sandbox;
        } catch (IOException e) {
            sandbox.close();
            throw e;
        }
    }

    /// Blocks until no container is left. Until then, the node neither starts a pod nor reports that
    /// one has ended.
    @Override
    public int removeLeftovers() {
        Set<String> names = new TreeSet<>();
        while (true) {
            try {
                removeAll(names);
                // A container that was just starting is unknown to runc, but its launch holds this lock.
                if (machine != null) {
                    programs.run("flock", "--verbose", "--timeout=2", "running.lock", "true");
                }
                removeAll(names);
                isClean = true;
                return names.size();
            } catch (IOException e) {
                LOG.log(System.Logger.Level.WARNING, "event=container_not_removed reason=\"{0}\"", e.toString());
                LockSupport.parkNanos(Duration.ofSeconds(2).toNanos());
            }
        }
    }

    private void removeAll(Set<String> names) throws IOException {
        for (Path folder : List.of(bundles, Files.createDirectories(bundles.resolveSibling("states")))) {
            ImageStore.list(folder).forEach(each -> names.add(String.valueOf(each.getFileName())));
        }
        for (String name : names) {
            new RuncContainer(programs, name).remove();
        }
    }

    @Override
    public void maintain() {
        try {
            if (machine != null && isClean) {
                machine.images.removeUnused();
                machine.network.restartFailedUplink();
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "event=runtime_not_maintained reason=\"{0}\"", e.toString());
        }
    }

    @Override
    public void shutDown() {
        if (machine != null) {
            machine.network.close();
        }
    }

    private final class Sandbox implements PodSandbox {
        private final Machine host;
        private final JsonNode pod;
        private final LinuxNamespaces namespaces;
        private final Map<String, ImageStore.Unpacked> imagesByContainer = new ConcurrentHashMap<>();
        private final Set<Path> inMemory = ConcurrentHashMap.newKeySet();
        private volatile @Nullable InetAddress address;

        Sandbox(Machine host, JsonNode pod) throws IOException {
            this.host = host;
            this.pod = pod;
            this.namespaces = new LinuxNamespaces(
                    programs,
                    CniNetwork.POD_SETUP + "mount -n -t tmpfs -o size=64m,nosuid,nodev,noexec shm \"$HOME/shm\"");
        }

        @Override
        public Optional<InetAddress> address() {
            return Optional.ofNullable(address);
        }

        @Override
        public Socket newSocket() throws IOException {
            return address == null ? PodSandbox.super.newSocket() : namespaces.newSocket();
        }

        @Override
        public void keepInMemory(Path volume, long sizeBytes) throws IOException {
            if (!inMemory.contains(volume)) {
                String options = "nosuid,nodev,mode=%o,gid=%s,size=%s"
                        .formatted(
                                (Integer) Files.getAttribute(volume, "unix:mode") & 07777,
                                Files.getAttribute(volume, "unix:gid"),
                                sizeBytes > 0 ? sizeBytes : "50%");
                // The mount exists only in the namespace of the pod, and so ends with the pod or with the agent.
                programs.run(namespaces.enter("mount", "-n", "-t", "tmpfs", "-o", options, "tmpfs", volume.toString()));
                inMemory.add(volume);
            }
        }

        @Override
        public String pull(ImageRequest request) throws ContainerException {
            ImageStore.Unpacked image = host.images.pull(pod, request);
            imagesByContainer.put(request.container().path("name").asText(), image);
            return image.id();
        }

        @Override
        public RunningContainer start(ContainerSpec spec, Consumer<InputStream> output) throws ContainerException {
            ImageStore.Unpacked image = Objects.requireNonNull(
                    imagesByContainer.get(spec.container().path("name").asText()));
            PrivateView view = Objects.requireNonNull(spec.view());
            try {
                var configuration = new RuncConfiguration(host.defaults, spec);
                configuration.setProgram(image);
                configuration.setRights(host.rights, pod.path("spec"));
                configuration.setLimits();
                configuration.setKernelParameters(pod.path("spec"));
                configuration.setNamespaces(namespaces, pod.path("spec"), view.hostname());
                var container = new RuncContainer(programs, "althing-" + UUID.randomUUID());
                Map<Path, ContainerSpec.Mount> mounts = mountsOf(spec, view);
                String messagePath =
                        spec.container().path("terminationMessagePath").asText("/dev/termination-log");
                mounts.putIfAbsent(Path.of("/", messagePath).normalize(), whole(container.messageFile(), false));
                container.start(namespaces, image, configuration, mounts, output);
                return container;
            } catch (IOException | IllegalArgumentException e) {
                throw new ContainerException(ContainerException.START_ERROR, String.valueOf(e.getMessage()));
            }
        }

        private Map<Path, ContainerSpec.Mount> mountsOf(ContainerSpec spec, PrivateView view) throws IOException {
            ResolverFile outside = address == null ? ResolverFile.ofMachine() : CniNetwork.OUTSIDE;
            Map<Path, ContainerSpec.Mount> mounts = new TreeMap<>();
            mounts.put(Path.of("/dev/shm"), whole(programs.directory().resolve("shm"), false));
            mounts.put(Path.of("/etc/hostname"), written(view, "hostname", view.hostname() + "\n"));
            mounts.put(Path.of("/etc/hosts"), whole(view.hosts(), true));
            mounts.put(
                    Path.of("/etc/resolv.conf"),
                    written(
                            view,
                            "resolv.conf",
                            ResolverFile.ofPod(pod, outside).text()));
            if (view.account() instanceof Path account) {
                mounts.put(Path.of(PrivateView.ACCOUNT_PATH), whole(account, true));
            }
            spec.mounts().forEach((path, mount) -> mounts.put(Path.of("/", path).normalize(), mount));
            return mounts;
        }

        private static ContainerSpec.Mount written(PrivateView view, String name, String text) throws IOException {
            Path file =
                    Files.writeString(Files.createDirectories(view.scratch()).resolve(name), text);
            PodFiles.setMode(file, "rw-r--r--");
            return whole(file, true);
        }

        private static ContainerSpec.Mount whole(Path source, boolean isReadOnly) {
            return new ContainerSpec.Mount(source, source, isReadOnly);
        }

        @Override
        public void close() {
            try {
                host.network.detach(Metadata.uid(pod), namespaces);
            } catch (IOException e) {
                LOG.log(System.Logger.Level.WARNING, "event=pod_address_not_released reason=\"{0}\"", e.toString());
            }
            namespaces.close();
            host.images.release(pod);
        }
    }
}
