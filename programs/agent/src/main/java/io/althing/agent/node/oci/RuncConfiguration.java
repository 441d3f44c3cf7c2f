package io.althing.agent.node.oci;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.runtime.ContainerException;
import io.althing.agent.node.runtime.ContainerSpec;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Quantity;
import io.althing.store.data.Limit;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Builds the `config.json` of the OCI runtime specification for one container. It starts from the
/// output of `runc spec`, which has the usual mounts and denies devices.
final class RuncConfiguration {
    @Limit(
            of = "processes and threads of one container",
            per = Limit.Per.OWNER,
            beyond = "the container cannot start more")
    private static final int PROCESSES_MAX = 4_096;

    private static final long CPU_PERIOD_MICROS = 100_000;
    private static final long CPU_MILLIS_MIN = 10;

    /// The paths that Kubernetes and containerd hide. They show the state of the whole machine, and
    /// some are side channels to other containers. The list of `runc spec` is shorter.
    private static final List<String> MASKED_PATHS = Stream.concat(
                    Stream.of(
                            "/proc/acpi",
                            "/proc/asound",
                            "/proc/interrupts",
                            "/proc/kcore",
                            "/proc/keys",
                            "/proc/latency_stats",
                            "/proc/sched_debug",
                            "/proc/scsi",
                            "/proc/timer_list",
                            "/proc/timer_stats",
                            "/sys/devices/virtual/powercap",
                            "/sys/firmware"),
                    Stream.ofNullable(new File("/sys/devices/system/cpu").listFiles())
                            .flatMap(Stream::of)
                            .map(cpu -> new File(cpu, "thermal_throttle"))
                            .filter(File::exists)
                            .map(File::getPath))
            .toList();

    private static final List<String> READ_ONLY_PATHS =
            List.of("/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger");

    private final ObjectNode root;
    private final ObjectNode process;
    private final ObjectNode linux;
    private final ContainerSpec spec;

    RuncConfiguration(JsonNode defaults, ContainerSpec spec) {
        this.root = defaults.deepCopy();
        this.process = root.putObject("process");
        this.linux = root.withObjectProperty("linux");
        this.spec = spec;
    }

    void setProgram(ImageStore.Unpacked image) throws IOException, ContainerException {
        JsonNode defaults = image.settings();
        List<String> words = new ArrayList<>(
                spec.command().isEmpty() ? ObjectJson.texts(defaults.path("Entrypoint")) : spec.command());
        words.addAll(
                spec.command().isEmpty() && spec.arguments().isEmpty()
                        ? ObjectJson.texts(defaults.path("Cmd"))
                        : spec.arguments());
        if (words.isEmpty()) {
            throw new ContainerException(
                    "CreateContainerError", "no command specified, and the image has none. Set command");
        }
        Map<String, String> variables = new TreeMap<>();
        variables.put("PATH", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
        ObjectJson.texts(defaults.path("Env")).forEach(each -> variables.put(each.split("=", 2)[0], each));
        spec.environment().forEach((name, value) -> variables.put(name, name + "=" + value));
        String directory =
                spec.workingDirectory().isEmpty() ? defaults.path("WorkingDir").asText("") : spec.workingDirectory();
        process.putPOJO("args", words).putPOJO("env", variables.values());
        process.put("cwd", directory.replaceFirst("^/?", "/"));
        process.set("user", new ImageUsers(image).resolve(spec.privileges()));
    }

    void setRights(KernelRights rights, JsonNode podSpec) throws ContainerException {
        JsonNode context = spec.container().path("securityContext");
        boolean isPrivileged = context.path("privileged").asBoolean();
        List<String> capabilities = isPrivileged ? rights.available() : rights.capabilities(spec.privileges());
        for (String set : List.of("bounding", "effective", "permitted")) {
            process.withObjectProperty("capabilities").putPOJO(set, capabilities);
        }
        process.put("noNewPrivileges", spec.privileges().mustNotEscalate());
        root.withObjectProperty("root")
                .put("readonly", context.path("readOnlyRootFilesystem").asBoolean());
        String profile = context.at("/seccompProfile/type")
                .asText(podSpec.at("/securityContext/seccompProfile/type").asText());
        if (isPrivileged) {
            linux.remove(List.of("maskedPaths", "readonlyPaths"));
            linux.withObject("/resources/devices/0").put("allow", true);
            ArrayNode mounts = root.withArrayProperty("mounts");
            mounts.removeIf(each -> each.path("destination").asText().startsWith("/dev"));
            mounts.forEach(each -> each.withArrayProperty("options")
                    .removeIf(option -> option.asText().equals("ro")));
            bind("/dev", Path.of("/dev"), false);
            return;
        }
        linux.putPOJO("maskedPaths", MASKED_PATHS).putPOJO("readonlyPaths", READ_ONLY_PATHS);
        for (JsonNode mount : root.path("mounts")) {
            if (mount instanceof ObjectNode proc && proc.path("type").asText().equals("proc")) {
                proc.putArray("options").add("nosuid").add("noexec").add("nodev");
            }
        }
        if (!profile.equals("Unconfined")) {
            linux.set("seccomp", SeccompProfile.of(System.getProperty("os.arch"), capabilities));
        }
    }

    void setLimits() {
        ObjectNode resources = linux.withObjectProperty("resources");
        resources.putObject("pids").put("limit", PROCESSES_MAX);
        long memoryBytes = Quantity.units(spec.container().at("/resources/limits/memory"));
        if (memoryBytes > 0) {
            // The value for swap includes the memory, so this allows no swapping.
            resources.putObject("memory").put("limit", memoryBytes).put("swap", memoryBytes);
        }
        long cpuMillis = Quantity.millis(spec.container().at("/resources/limits/cpu"));
        if (cpuMillis > 0) {
            long quotaMicros = Math.clamp(cpuMillis, CPU_MILLIS_MIN, Integer.MAX_VALUE) * CPU_PERIOD_MICROS / 1000;
            resources.putObject("cpu").put("period", CPU_PERIOD_MICROS).put("quota", quotaMicros);
        }
        // If the machine runs out of memory, the kernel must kill a container and not the agent.
        process.put("oomScoreAdj", memoryBytes > 0 ? 500 : 1000);
    }

    /// Sets the `sysctls` of the pod. `runc` refuses those that would affect the machine.
    void setKernelParameters(JsonNode podSpec) {
        for (JsonNode each : podSpec.at("/securityContext/sysctls")) {
            linux.withObjectProperty("sysctl")
                    .put(each.path("name").asText(), each.path("value").asText());
        }
    }

    void setNamespaces(LinuxNamespaces shared, JsonNode podSpec, String hostname) {
        root.put("hostname", hostname);
        ArrayNode namespaces = linux.putArray("namespaces");
        List.of("mount", "uts", "cgroup").forEach(type -> namespaces.addObject().put("type", type));
        if (!podSpec.path("hostPID").asBoolean()) {
            namespaces.addObject().put("type", "pid");
        }
        if (!podSpec.path("hostIPC").asBoolean()) {
            namespaces.addObject().put("type", "ipc").put("path", shared.path("ipc"));
        }
        if (!podSpec.path("hostNetwork").asBoolean()) {
            namespaces.addObject().put("type", "network").put("path", shared.path("net"));
        }
    }

    /// Adds a mount. A read-only mount omits the mounts below it, which would stay writable.
    void bind(String destination, Path source, boolean isReadOnly) {
        ObjectNode mount = root.withArrayProperty("mounts").addObject();
        mount.put("type", "bind").put("destination", destination).put("source", source.toString());
        mount.putPOJO("options", isReadOnly ? List.of("bind", "ro", "rprivate") : List.of("rbind", "rprivate"));
    }

    byte[] bytes() {
        return ObjectJson.bytes(root);
    }
}
