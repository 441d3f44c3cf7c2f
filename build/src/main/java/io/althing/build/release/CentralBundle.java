package io.althing.build.release;

import io.althing.build.MavenModule;
import io.althing.build.MavenModules;
import io.althing.build.Pom;
import io.althing.build.ProgramFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Stages the modules of `./althing install` as Maven Central demands them: each with its sources,
/// its Javadoc, a POM that describes the project, and checksums.
final class CentralBundle {
    private static final List<String> CHECKSUMS = List.of("MD5", "SHA-1", "SHA-256", "SHA-512");

    /// Maven Central accepts such a note where Javadoc does not apply.
    private static final String NO_JAVADOC = """
        This module of Althing has no Javadoc, because it is internal, generated or written in Kotlin.
        Its jar of sources has the comments. Applications start at the Javadoc of althing-client.
        """;

    private final Packer packer;
    private final Path checkout;
    private final Path work;
    private final Path repository;
    private final String version;

    /// Prepares an empty repository.
    ///
    /// @param checkout a checkout in which Maven has built the module `build`
    /// @param work a folder for temporary files, which does not exist yet
    CentralBundle(Packer packer, Path checkout, Path work) throws IOException {
        this.packer = packer;
        this.checkout = checkout;
        this.work = work;
        this.repository = Files.createDirectories(work.resolve("repository"));
        this.version = ProgramFolder.version(checkout);
    }

    /// Stages an archive of the program as the server that tests start. Call it before [#stage].
    void addServer(String platform, Path archive) throws IOException {
        EmbeddedServer.addTo(repository, version, platform, archive);
    }

    /// Stages all modules.
    ///
    /// @param url the address of the project's repository. Without it, the POMs are incomplete
    void stage(Optional<String> url) throws IOException {
        stagePom("althing", url);
        for (MavenModule module : MavenModules.of(checkout).all()) {
            if (Files.exists(built(module.artifact(), ".pom"))) {
                stagePom(module.artifact(), url);
            }
            if (Files.exists(built(module.artifact(), ".jar"))) {
                Files.copy(built(module.artifact(), ".jar"), staged(module.artifact(), ".jar"));
                List<Path> sources = sourceFolders(module);
                packer.zip(staged(module.artifact(), "-sources.jar"), sources);
                packer.zip(staged(module.artifact(), "-javadoc.jar"), List.of(javadoc(module, sources)));
            }
        }
        for (Path file : Packer.filesIn(repository)) {
            for (String algorithm : CHECKSUMS) {
                String ending = algorithm.replace("-", "").toLowerCase(Locale.ROOT);
                Files.writeString(Path.of(file + "." + ending), Packer.checksum(file, algorithm));
            }
        }
    }

    /// Returns the staged files that need a signature.
    List<Path> artifacts() throws IOException {
        return Packer.filesIn(repository).stream()
                .filter(file -> file.toString().matches(".*\\.(jar|pom)"))
                .toList();
    }

    /// Packs the staged files into the zip file that Maven Central's portal accepts.
    void writeTo(Path zip) throws IOException {
        packer.zip(zip, List.of(repository));
    }

    private Path built(String artifact, String ending) {
        return checkout.resolve("build/target/repository").resolve(path(artifact, ending));
    }

    private Path staged(String artifact, String ending) {
        return repository.resolve(path(artifact, ending));
    }

    private Path path(String artifact, String ending) {
        return Path.of("io/althing", artifact, version, artifact + "-" + version + ending);
    }

    private void stagePom(String artifact, Optional<String> url) throws IOException {
        Files.createDirectories(repository.resolve(Path.of("io/althing", artifact, version)));
        Files.writeString(staged(artifact, ".pom"), described(built(artifact, ".pom"), url));
    }

    /// Returns the text of a POM, with those of Maven Central's required elements added that it lacks.
    /// Each POM gets them itself, because Maven would append the module's name to an inherited address.
    static String described(Path file, Optional<String> url) throws IOException {
        Pom pom = Pom.read(file);
        String artifact = pom.text("/project/artifactId");
        Map<String, String> required = new LinkedHashMap<>();
        required.put("name", artifact);
        required.put("description", "The module " + artifact + " of Althing, a replicated coordination platform.");
        required.put("licenses", "<license><name>Apache-2.0</name></license>");
        required.put("developers", "<developer><name>The contributors of Althing</name></developer>");
        url.ifPresent(address -> {
            required.put("url", address);
            String git = "scm:git:" + address + ".git";
            required.put(
                    "scm",
                    "<connection>%s</connection><developerConnection>%s</developerConnection><url>%s</url>"
                            .formatted(git, git, address));
        });
        StringBuilder added = new StringBuilder();
        for (Map.Entry<String, String> element : required.entrySet()) {
            if (pom.text("/project/" + element.getKey()).isEmpty()) {
                added.append("  <%1$s>%2$s</%1$s>\n".formatted(element.getKey(), element.getValue()));
            }
        }
        String text = Files.readString(file);
        int end = text.lastIndexOf("</project>");
        return text.substring(0, end) + added + text.substring(end);
    }

    private List<Path> sourceFolders(MavenModule module) throws IOException {
        List<Path> folders = new ArrayList<>();
        for (String java : module.mainSources()) {
            for (String language : List.of("java", "kotlin", "proto", "web")) {
                folders.add(checkout.resolve(java).resolveSibling(language));
            }
        }
        folders.add(checkout.resolve(module.folder()).resolve("target/generated-sources/protobuf"));
        folders.removeIf(folder -> !Files.isDirectory(folder));
        if (folders.isEmpty()) {
            throw new IOException("the sources of " + module.folder() + " were not found");
        }
        return folders;
    }

    /// Returns a folder with the Javadoc of a module that applications use, or else with a note.
    private Path javadoc(MavenModule module, List<Path> sources) throws IOException {
        Path folder = Files.createDirectories(work.resolve("javadoc").resolve(module.artifact()));
        Path java = checkout.resolve(module.folder()).resolve("src/main/java");
        if (!module.folder().matches("sdk/.*|verification/(testkit|embedded)") || !sources.contains(java)) {
            Files.writeString(folder.resolve("README.txt"), NO_JAVADOC);
            return folder;
        }
        List<Object> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "javadoc"));
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-quiet", "-Xdoclint:none"));
        command.addAll(List.of("-notimestamp", "--no-fonts", "-d", folder));
        command.addAll(List.of("-doctitle", module.artifact() + " " + version, "-windowtitle", module.artifact()));
        Path target = checkout.resolve(module.folder());
        String libraries = Files.readString(target.resolve(Release.CLASS_PATH)).strip();
        command.addAll(List.of("-classpath", target.resolve("target/classes") + ":" + libraries));
        for (Path source : sources) {
            Packer.filesIn(source).stream()
                    .filter(file -> file.toString().endsWith(".java"))
                    .forEach(command::add);
        }
        packer.programs().run(command.toArray());
        return folder;
    }
}
