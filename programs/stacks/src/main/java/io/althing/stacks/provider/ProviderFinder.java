package io.althing.stacks.provider;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.HclException;
import io.althing.format.hcl.eval.Evaluator;
import io.althing.format.hcl.syntax.Block;
import io.althing.format.hcl.syntax.Body;
import io.althing.format.hcl.syntax.HclParser;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds installed provider executables on this machine. It downloads nothing.
///
/// Each searched directory has Terraform's unpacked layout, `HOST/NAMESPACE/TYPE/VERSION/OS_ARCH/`.
/// The public registries of Terraform and OpenTofu are treated as interchangeable, because they
/// have the same providers.
public final class ProviderFinder {
    private static final List<String> REGISTRIES = List.of("registry.terraform.io", "registry.opentofu.org");
    private static final String LOCK_FILE = ".terraform.lock.hcl";

    /// A provider that is installed.
    ///
    /// @param source `HOST/NAMESPACE/TYPE`, with the host under which it was found
    public record Found(String source, String version, Path program) {}

    private final List<Path> directories = new ArrayList<>();
    private final Path stack;

    /// Creates a finder that searches these places in order: `pluginDirectories`, the providers
    /// that `tofu init` has installed for `stack`, `TF_PLUGIN_CACHE_DIR`, and [#userDirectory].
    public ProviderFinder(List<Path> pluginDirectories, Path stack) {
        this.stack = stack;
        directories.addAll(pluginDirectories);
        directories.add(stack.resolve(System.getenv().getOrDefault("TF_DATA_DIR", ".terraform"))
                .resolve("providers"));
        Optional.ofNullable(System.getenv("TF_PLUGIN_CACHE_DIR")).map(Path::of).ifPresent(directories::add);
        directories.add(userDirectory());
    }

    /// Returns `~/.terraform.d/plugins`, which Terraform and OpenTofu search too.
    public static Path userDirectory() {
        return Path.of(
                System.getenv().getOrDefault("HOME", System.getProperty("user.home")), ".terraform.d", "plugins");
    }

    /// Returns this machine's platform, such as `linux_amd64`.
    public static String platform() {
        String system = System.getProperty("os.name").toLowerCase(Locale.ROOT);
        return (system.startsWith("mac") ? "darwin" : system.split(" ")[0]) + "_"
                + System.getProperty("os.arch").replace("x86_64", "amd64").replace("aarch64", "arm64");
    }

    /// Finds a provider in the version that the stack's lock file selects. Without such an entry,
    /// finds the newest installed version that the constraints allow.
    ///
    /// @param source the provider's source, as `[HOST/]NAMESPACE/TYPE`
    /// @param constraints the allowed versions, in the syntax of [VersionConstraint]
    /// @throws ProviderException if no suitable version is installed, or if the constraints or the
    ///     files contradict the lock file
    public Found find(String source, String constraints) {
        var constraint = new VersionConstraint(constraints);
        List<String> sources = aliases(source.toLowerCase(Locale.ROOT));
        try {
            Body lock = lockFile();
            Optional<Block> locked = sources.stream()
                    .flatMap(name -> lock.blocks("provider").stream()
                            .filter(block -> block.labels().equals(List.of(name))))
                    .findFirst();
            Optional<String> selected =
                    locked.map(block -> setting(block, "version").asString());
            if (selected.isPresent() && !constraint.allows(selected.get())) {
                throw new ProviderException(LOCK_FILE + " selects " + source + " " + selected.get()
                        + ", but the configuration requires " + constraints + "; run `tofu init -upgrade`");
            }
            List<Found> installed =
                    installed(locked.isPresent() ? aliases(locked.get().labels().getFirst()) : sources);
            Found found = installed.stream()
                    .filter(each -> selected.map(each.version()::equals).orElse(constraint.allows(each.version())))
                    .max(Comparator.comparing(Found::version, VersionConstraint.ORDER))
                    .orElseThrow(() -> missing((source + " " + selected.orElse(constraints)).strip(), installed));
            if (locked.isPresent()) {
                verify(found, setting(locked.get(), "hashes"));
            }
            return found;
        } catch (IOException | UncheckedIOException | HclException | ValueException e) {
            throw new ProviderException(
                    "cannot read " + LOCK_FILE + " or the files of the provider " + source + ": " + e.getMessage());
        }
    }

    private static List<String> aliases(String source) {
        String full = source.split("/").length == 2 ? REGISTRIES.getFirst() + "/" + source : source;
        if (!full.matches("\\w[\\w.:-]*/[\\w-]+/[\\w-]+")) {
            throw new ProviderException('"' + source + "\" is not the source of a provider, such as hashicorp/random");
        }
        int slash = full.indexOf('/');
        return REGISTRIES.contains(full.substring(0, slash))
                ? Stream.concat(Stream.of(full), REGISTRIES.stream().map(host -> host + full.substring(slash)))
                        .distinct()
                        .toList()
                : List.of(full);
    }

    private Body lockFile() throws IOException {
        var errors = new Diagnostics();
        Path file = stack.resolve(LOCK_FILE);
        Body body = HclParser.parse(LOCK_FILE, Files.exists(file) ? Files.readString(file) : "", errors);
        errors.throwIfAny();
        return body;
    }

    private static Value setting(Block block, String name) {
        return block.body()
                .attribute(name)
                .map(attribute -> Evaluator.constant(attribute.expression(), new Diagnostics()))
                .orElse(Value.NULL);
    }

    private List<Found> installed(List<String> sources) throws IOException {
        List<Found> found = new ArrayList<>();
        for (Path directory : directories) {
            for (String source : sources) {
                String prefix = "terraform-provider-" + source.substring(source.lastIndexOf('/') + 1);
                for (Path version : children(directory.resolve(source))) {
                    children(version.resolve(platform())).stream()
                            .filter(file -> String.valueOf(file.getFileName()).startsWith(prefix))
                            .findFirst()
                            .ifPresent(
                                    file -> found.add(new Found(source, String.valueOf(version.getFileName()), file)));
                }
            }
        }
        return found;
    }

    private static List<Path> children(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> children = Files.list(directory)) {
            return children.sorted().toList();
        }
    }

    private ProviderException missing(String wanted, List<Found> installed) {
        String others = installed.isEmpty()
                ? ""
                : ", only " + installed.stream().map(Found::version).distinct().collect(Collectors.joining(", "));
        return new ProviderException("the provider " + wanted + " for " + platform() + " is not installed" + others
                + "; run `tofu init`, or name its folder with " + "--plugin-dir (searched: "
                + directories.stream().map(Path::toString).collect(Collectors.joining(", ")) + ")");
    }

    /// Verifies a provider's files against the lock file. Only `h1` hashes are checked, because the
    /// other hashes describe archives rather than unpacked files.
    private static void verify(Found found, Value hashes) throws IOException {
        List<String> accepted = hashes.parts().stream()
                .map(Value::asString)
                .filter(hash -> hash.startsWith("h1:"))
                .toList();
        if (accepted.isEmpty() && !hashes.parts().isEmpty()) {
            throw new ProviderException(LOCK_FILE + " has no h1 checksum for " + found.source()
                    + ", so its files cannot be verified; run `tofu init` to add one");
        }
        if (!accepted.isEmpty()
                && !accepted.contains(hash(requireNonNull(found.program().getParent())))) {
            throw new ProviderException("the files of " + found.program() + " match no checksum in " + LOCK_FILE
                    + "; run `tofu init` to install the provider again");
        }
    }

    private static String hash(Path folder) throws IOException {
        try (Stream<Path> walk = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            var listing = new StringBuilder();
            for (String name : walk.filter(Files::isRegularFile)
                    .map(file -> folder.relativize(file).toString())
                    .sorted()
                    .toList()) {
                try (var in = new DigestInputStream(Files.newInputStream(folder.resolve(name)), digest)) {
                    in.transferTo(OutputStream.nullOutputStream());
                }
                listing.append(HexFormat.of().formatHex(digest.digest()))
                        .append("  ")
                        .append(name)
                        .append('\n');
            }
            return "h1:"
                    + Base64.getEncoder()
                            .encodeToString(digest.digest(listing.toString().getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
