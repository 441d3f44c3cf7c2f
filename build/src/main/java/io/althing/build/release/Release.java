package io.althing.build.release;

import io.althing.build.ProgramFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;

/// Builds all files of a release from the last commit, and publishes none of them. See
/// `docs/contribute/release.md`.
public final class Release {
    /// The file in each module into which Maven writes the module's class path.
    static final String CLASS_PATH = "target/test-class-path";

    private static final int FAILED = 1;
    private static final int MISUSED = 2;

    private final ReleaseOptions options;
    private final Programs programs;
    private final Packer packer;
    private final Path source;
    private final Path work;
    private final Path files;
    private final String version;

    /// Prepares to pack a build.
    ///
    /// @param source a checkout that Maven has built
    /// @param work a folder for temporary files
    Release(ReleaseOptions options, Packer packer, Path source, Path work) throws IOException {
        this.options = options;
        this.programs = packer.programs();
        this.packer = packer;
        this.source = source;
        this.work = work;
        this.files = Files.createDirectories(work.resolve("files"));
        this.version = ProgramFolder.version(source);
    }

    /// Builds the release into `target/release`.
    ///
    /// @param arguments the checkout, and then the user's arguments
    public static void main(String[] arguments) {
        Path checkout = Path.of(arguments[0]);
        try {
            build(checkout, ReleaseOptions.parse(checkout, List.of(arguments).subList(1, arguments.length)));
        } catch (IllegalArgumentException | IOException e) {
            boolean hasSentence = e instanceof IllegalArgumentException || e.getClass() == IOException.class;
            System.err.println("althing: " + (hasSentence ? e.getMessage() : e));
            System.exit(e instanceof IOException ? FAILED : MISUSED);
        }
    }

    /// Builds in a new clone, so that no file of an earlier build can get into the release.
    private static void build(Path checkout, ReleaseOptions options) throws IOException {
        if (Arrays.stream(Platform.values()).noneMatch(Platform::isThisMachine)) {
            throw new IOException("a release can be built only on Linux with an x86-64 or arm64 processor.");
        }
        Path target = Files.createDirectories(checkout.resolve("target"));
        Programs programs = new Programs(Files.writeString(target.resolve("release.log"), ""));
        if (!programs.output("git", "-C", checkout, "status", "--porcelain").isEmpty()) {
            throw new IOException("a release is built from the last commit. Commit or stash your changes first.");
        }
        Path work = target.resolve("release-work");
        Path result = target.resolve("release");
        if (!options.isOnlyImage()) {
            // Without pip, fail now instead of after the build.
            programs.run("python3", "-m", "pip", "--version");
        }
        programs.run("rm", "-rf", work, result);
        for (Platform platform : platforms(options)) {
            say("Collecting the JDK and the base of the image for " + platform.id());
            programs.run(checkout.resolve("build/release-inputs"), options.inputs(), platform.id());
            runtime(programs, options, platform).check();
        }
        say("Building a new clone with Maven, which takes a few minutes");
        Path source = work.resolve("source");
        programs.run("git", "-c", "core.autocrlf=false", "clone", "--quiet", "--shared", checkout, source);
        programs.run(
                source.resolve("build/maven"),
                "--file=" + source.resolve("pom.xml"),
                "--batch-mode",
                "--threads=1C",
                "-Dmaven.test.skip",
                "-DskipTests",
                "-Danalysis.skip",
                "-Dmdep.outputFile=" + CLASS_PATH,
                "--also-make",
                "--projects=examples/demo," + (options.isOnlyImage() ? "programs/server" : "build"),
                "package",
                "dependency:build-classpath");
        Instant time = Instant.ofEpochSecond(
                Long.parseLong(programs.output("git", "-C", source, "log", "-1", "--format=format:%ct")));
        Files.move(new Release(options, new Packer(programs, time), source, work).pack(), result);
        programs.run("rm", "-rf", work);
        System.out.println("Made " + result + ". Nothing was published.");
        if (!options.isOnlyImage() && options.signingKey().isEmpty()) {
            System.out.println("Warning: the bundle for Maven Central is incomplete. It lacks "
                    + (options.url().isEmpty() ? "the project's address (--url) and " : "")
                    + "signatures (--sign).");
        }
    }

    private static List<Platform> platforms(ReleaseOptions options) {
        return Arrays.stream(Platform.values())
                .filter(platform -> !options.isOnlyImage() || platform.isThisMachine())
                .toList();
    }

    private static JavaRuntime runtime(Programs programs, ReleaseOptions options, Platform platform) {
        return new JavaRuntime(programs, platform, options.inputs().resolve(platform.id() + "/jdk"));
    }

    private static void say(String step) {
        System.err.println(step + " ...");
    }

    /// Writes all files of the release, and returns their folder.
    Path pack() throws IOException {
        for (Platform platform : platforms(options)) {
            packWithRuntime(platform);
        }
        if (options.isOnlyImage()) {
            return files;
        }
        say("Packing the archive without a runtime");
        Path plain = programFolder(ProgramFolder.ANY_PLATFORM);
        new BillOfMaterials(source, plain).writeBeside(archive(plain), "application");
        for (String name : List.of("LICENSE", "NOTICES")) {
            Files.copy(plain.resolve(name), files.resolve(name));
        }

        say("Building the Python package");
        packPython();

        say("Staging the modules for Maven Central");
        CentralBundle bundle = new CentralBundle(packer, source, work.resolve("central"));
        for (Platform platform : Platform.values()) {
            bundle.addServer(platform.id(), file(platform.id() + ".tar.gz"));
        }
        bundle.addServer(ProgramFolder.ANY_PLATFORM, file(ProgramFolder.ANY_PLATFORM + ".tar.gz"));
        bundle.stage(options.url());
        bundle.writeTo(file(options.url().isPresent() ? "maven-unsigned.zip" : "maven-incomplete.zip"));
        String commit = programs.output("git", "-C", source, "rev-parse", "HEAD");
        Files.writeString(
                files.resolve("ORIGIN"), origin(version, commit, options.url().orElse("")));
        Path checksums = writeChecksums();
        // A signature contains the current time, so the signed files are not among the checksums.
        if (options.signingKey().isPresent()) {
            for (Path artifact : bundle.artifacts()) {
                sign(artifact);
            }
            bundle.writeTo(file("maven.zip"));
            sign(checksums);
        }
        return files;
    }

    /// Returns the text of the file `ORIGIN`, from which `build/publish` learns what it publishes.
    static String origin(String version, String commit, String url) {
        return "version=" + version + "\ncommit=" + commit + "\nurl=" + url + "\n";
    }

    /// Builds a wheel. It contains the generated classes of the API, so its users need no clone.
    private void packPython() throws IOException {
        Path project = source.resolve("sdk/python");
        Files.copy(source.resolve("LICENSE"), project.resolve("LICENSE"));
        String time = "SOURCE_DATE_EPOCH=" + packer.time().getEpochSecond();
        programs.run("env", time, "python3", "-m", "pip", "wheel", "--no-deps", "--wheel-dir=" + files, project);
    }

    private void packWithRuntime(Platform platform) throws IOException {
        say("Linking the runtime and packing for " + platform.id());
        Path base = options.inputs().resolve(platform.id() + "/base.tar");
        Path program = programFolder(platform.id());
        JavaRuntime runtime = runtime(programs, options, platform);
        runtime.link(program.resolve("runtime"), options.inputs().resolve("authorities"));
        if (platform.isThisMachine()) {
            say("Training the ahead-of-time cache");
            AotCache.addTo(program, programs, packer.time());
        }
        BillOfMaterials bill = new BillOfMaterials(source, program);
        bill.addRuntime(runtime);
        if (!options.isOnlyImage()) {
            bill.writeBeside(archive(program), "application");
        }
        Path image = file("image-" + platform.id() + ".tar");
        new Image(packer, source.resolve("ops/image"), work.resolve("image-" + platform.id()))
                .write(image, version, platform, base, program);
        bill.addPackages(programs.output("tar", "-xOf", base, "--no-anchored", "var/lib/dpkg/status"));
        bill.writeBeside(image, "container");
    }

    private Path programFolder(String platform) throws IOException {
        Path folder = work.resolve("althing-" + version + "-" + platform);
        ProgramFolder.create(source, platform, folder);
        return folder;
    }

    private Path archive(Path folder) throws IOException {
        Path tar = files.resolve(folder.getFileName() + ".tar");
        packer.addToTar(tar, work, folder.getFileName().toString());
        return packer.gzip(tar);
    }

    private Path file(String ending) {
        return files.resolve("althing-" + version + "-" + ending);
    }

    private Path writeChecksums() throws IOException {
        StringBuilder lines = new StringBuilder();
        for (Path file : Packer.filesIn(files)) {
            lines.append(Packer.sha256(file) + "  " + file.getFileName() + "\n");
        }
        return Files.writeString(files.resolve("SHA256SUMS"), lines);
    }

    private void sign(Path file) throws IOException {
        String key = options.signingKey().orElseThrow();
        programs.run("gpg", "--batch", "--armor", "--local-user", key, "--detach-sign", file);
    }
}
