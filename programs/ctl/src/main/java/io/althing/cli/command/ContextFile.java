package io.althing.cli.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/// The content of the file that stores all contexts and the name of the current one. The file is
/// rejected unless only its owner can access it, because another user could change the endpoints
/// and so redirect passwords.
///
/// @param current the name of the current context; empty if there is none
public record ContextFile(String current, SortedMap<String, ClusterContext> all) {
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");

    public ContextFile {
        all = Collections.unmodifiableSortedMap(new TreeMap<>(all));
    }

    /// Returns the path of the file: `$XDG_CONFIG_HOME/althing/contexts.yaml`, with `~/.config` if
    /// the variable is not set or not an absolute path.
    public static Path file(Map<String, String> environment) {
        String configured = environment.getOrDefault("XDG_CONFIG_HOME", "");
        boolean isGiven = !configured.isEmpty() && Path.of(configured).isAbsolute();
        Path home = isGiven
                ? Path.of(configured)
                : Path.of(environment.getOrDefault("HOME", ".")).resolve(".config");
        return home.resolve("althing").resolve("contexts.yaml");
    }

    /// Reads the contexts from a file. A missing file counts as empty.
    ///
    /// @throws IOException if the file cannot be read or other users can access it; the message
    ///     says why and what to do
    public static ContextFile read(Path file) throws IOException {
        String text;
        try {
            checkMode(file);
            text = Files.readString(file);
        } catch (NoSuchFileException e) {
            return new ContextFile("", new TreeMap<>());
        }
        try {
            Object loaded =
                    new Load(LoadSettings.builder().setLabel(file.toString()).build()).loadFromString(text);
            if (loaded instanceof Map<?, ?> map) {
                return of(file, map);
            }
        } catch (YamlEngineException e) {
            throw new IOException(file + " is not valid YAML: " + e.getMessage(), e);
        }
        throw new IOException(file + " has the wrong structure; `ctl context set` writes a valid one");
    }

    private static void checkMode(Path file) throws IOException {
        Set<PosixFilePermission> mode;
        try {
            mode = Files.getPosixFilePermissions(file);
        } catch (UnsupportedOperationException e) {
            // File systems without POSIX permissions protect files in other ways.
            return;
        }
        if (!OWNER_ONLY.containsAll(mode)) {
            throw new IOException("other users can read or change " + file + " (" + PosixFilePermissions.toString(mode)
                    + "), which determines where passwords are sent: run `chmod 600 " + file + "`");
        }
    }

    private static ContextFile of(Path file, Map<?, ?> map) throws IOException {
        SortedMap<String, ClusterContext> all = new TreeMap<>();
        if (map.get("contexts") instanceof Map<?, ?> contexts) {
            for (Map.Entry<?, ?> each : contexts.entrySet()) {
                if (!(each.getValue() instanceof Map<?, ?> values)) {
                    throw new IOException("context " + each.getKey() + " in " + file + " has no values");
                }
                all.put(String.valueOf(each.getKey()), ClusterContext.of(values));
            }
        }
        Object current = map.get("current");
        return new ContextFile(current == null ? "" : current.toString(), all);
    }

    /// Writes the contexts, accessible to the owner only. The file is replaced atomically.
    public void write(Path file) throws IOException {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("current", current);
        Map<String, Object> contexts = new LinkedHashMap<>();
        all.forEach((name, clusterContext) -> contexts.put(name, clusterContext.values()));
        map.put("contexts", contexts);
        DumpSettings settings =
                DumpSettings.builder().setDefaultFlowStyle(FlowStyle.BLOCK).build();
        Path directory = file.toAbsolutePath().resolveSibling(".").normalize();
        Files.createDirectories(directory);
        Path part =
                Files.createTempFile(directory, "contexts", ".part", PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        Files.write(part, new Dump(settings).dumpToString(map).getBytes(StandardCharsets.UTF_8));
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
