package io.althing.compatibility.terraform.plans;

import static java.util.Objects.requireNonNull;

import io.althing.stacks.state.JournaledState;
import io.althing.stacks.state.ObjectAddress;
import io.althing.stacks.state.StackBackend;
import io.althing.stacks.state.StateFile;
import io.althing.stacks.state.StateObject;
import io.althing.testkit.process.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The folder in which both programs work: the configuration, the state and the managed files.
final class StackFolder implements StackBackend, StackBackend.Contents, StackBackend.Writer {
    private static final String PREAMBLE = "variable \"in\" { default = \"p\" }\nlocals { in = var.in }\n";
    private static final Pattern CALL = Pattern.compile("module \"(\\w+)\" \\{; source = \"(\\.+/(\\w+))\"");

    private final Path root;
    private final Path stateFile;
    private LinkedHashMap<String, String> blocks = new LinkedHashMap<>();

    /// Begins an empty stack. The folder itself stays, because the providers are running in it.
    StackFolder(Path root) throws IOException {
        this.root = root;
        this.stateFile = root.resolve("terraform.tfstate");
        restore(Map.of(stateFile, new byte[0]));
        Files.writeString(root.resolve("fixed"), "text");
    }

    /// Carries out a line of a [StackHistory] that is no apply.
    void edit(String line) throws IOException {
        String[] words = line.split(" ", 2);
        switch (words[0]) {
            case "root:", "outer:", "inner:" -> blocks.put(StackHistory.nameOf(line), line);
            case "drop" -> blocks.remove(words[1]);
            case "reverse" -> blocks = new LinkedHashMap<>(blocks.reversed());
            case "lose", "taint", "depose" -> damage(words[0], Integer.parseInt(words[1]));
            default -> throw new IllegalArgumentException("unknown command: " + line);
        }
    }

    private void damage(String kind, int number) throws IOException {
        StateFile state = JournaledState.of(this).state();
        SortedMap<ObjectAddress, StateObject> objects = new TreeMap<>(state.objects());
        List<ObjectAddress> candidates = objects.keySet().stream()
                .filter(each -> !each.resource().isData() && !each.isDeposed())
                .filter(each -> !kind.equals("lose") || each.resource().type().equals("local_file"))
                .toList();
        if (candidates.isEmpty()) {
            return;
        }
        ObjectAddress address = candidates.get(number % candidates.size());
        StateObject object = requireNonNull(objects.get(address));
        switch (kind) {
            case "lose" ->
                Files.deleteIfExists(
                        root.resolve(object.attributes().get("filename").asText()));
            case "taint" -> objects.put(address, object.tainted());
            default -> {
                objects.put(
                        new ObjectAddress(address.resource(), "0000000" + number),
                        object.withOrder(object.dependencies(), true));
                if (address.resource().type().equals("local_file")) {
                    // Two objects must not share one file.
                    objects.remove(address);
                }
            }
        }
        write(new StateFile(state.lineage(), state.serial(), state.outputs(), objects).toBytes(), true);
    }

    /// Writes the `.tf` files, and the list of modules that `tofu init` would write.
    void writeConfiguration() throws IOException {
        for (String module : List.of("root", "outer", "inner")) {
            Path folder = Files.createDirectories(module.equals("root") ? root : root.resolve(module));
            Files.writeString(
                    folder.resolve("main.tf"), PREAMBLE + textOf(module).replace("; ", "\n"));
        }
        Files.writeString(
                Files.createDirectories(root.resolve(".terraform/modules")).resolve("modules.json"),
                "{\"Modules\": [{\"Key\": \"\", \"Source\": \"\", \"Dir\": \".\"}" + callsOf("root", "") + "]}");
    }

    private String textOf(String module) {
        return blocks.values().stream()
                .filter(line -> line.startsWith(module))
                .map(line -> line.substring(module.length() + 2) + "\n")
                .collect(Collectors.joining());
    }

    private String callsOf(String module, String prefix) {
        return CALL.matcher(textOf(module))
                .results()
                .map(call -> ", {\"Key\": \"%s\", \"Source\": \"%s\", \"Dir\": \"%s\"}"
                                .formatted(prefix + call.group(1), call.group(2), call.group(3))
                        + callsOf(call.group(3), prefix + call.group(1) + "."))
                .collect(Collectors.joining());
    }

    /// Returns the contents of the state and of the managed files.
    Map<Path, byte[]> snapshot() throws IOException {
        Map<Path, byte[]> contents = new HashMap<>(Map.of(stateFile, state()));
        try (Stream<Path> files = Files.list(root.resolve("files"))) {
            for (Path file : files.toList()) {
                contents.put(file, Files.readAllBytes(file));
            }
        }
        return contents;
    }

    void restore(Map<Path, byte[]> snapshot) throws IOException {
        FileTrees.delete(Files.createDirectories(root.resolve("files")));
        Files.createDirectory(root.resolve("files"));
        for (var file : snapshot.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }
    }

    @Override
    public byte[] state() {
        try {
            return Files.readAllBytes(stateFile);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void write(byte[] state, boolean clearsJournal) {
        try {
            Files.write(stateFile, state);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// No apply crashes here, so the journal is never needed.
    @Override
    public void append(byte[] entry) {}

    @Override
    public List<byte[]> journal() {
        return List.of();
    }

    @Override
    public Contents read() {
        return this;
    }

    @Override
    public Optional<byte[]> readOther(String name) {
        return Optional.empty();
    }

    @Override
    public Writer lock(String operation) {
        return this;
    }

    @Override
    public void close() {}

    /// Returns the configuration, and the stored objects with their dependencies.
    @Override
    public String toString() {
        return Stream.concat(
                        blocks.values().stream().sorted(),
                        JournaledState.of(this).state().objects().entrySet().stream()
                                .map(each -> "stored: " + each.getKey() + " "
                                        + each.getValue().dependencies()))
                .collect(Collectors.joining("\n"));
    }
}
