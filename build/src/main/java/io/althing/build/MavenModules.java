package io.althing.build;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The Maven modules of a checkout, ordered so that each module comes after its dependencies.
public record MavenModules(List<MavenModule> all) {
    /// The paths of Maven's shared settings. A change to them may affect every module.
    private static final Set<String> SHARED = Set.of("pom.xml", ".mvn");

    /// The suffix of a dependency on a module's test classes.
    private static final String TESTS = ":tests";

    /// Reads the root pom and those of its modules.
    public static MavenModules of(Path checkout) throws IOException {
        List<MavenModule> mavenModules = new ArrayList<>();
        for (String folder : Pom.read(checkout.resolve("pom.xml")).texts("/project/modules/module")) {
            mavenModules.add(module(checkout, folder));
        }
        return new MavenModules(List.copyOf(mavenModules));
    }

    private static MavenModule module(Path checkout, String folder) throws IOException {
        Pom pom = Pom.read(checkout.resolve(folder).resolve("pom.xml"));
        String own = "/project/dependencies/dependency[groupId='io.althing']";
        Set<String> dependencies = new HashSet<>(pom.texts(own + "[not(type='test-jar')]/artifactId"));
        pom.texts(own + "[type='test-jar']/artifactId").forEach(artifact -> dependencies.add(artifact + TESTS));
        Set<String> reads = pom.texts("/project/properties/tests.read").stream()
                .flatMap(names -> Stream.of(names.split("\\s+")))
                .collect(Collectors.toSet());
        List<String> sources = new ArrayList<>(List.of("src/main/java", "src/test/java", "src/test/kotlin"));
        for (String tag : List.of("source", "root", "testSourceDirectory")) {
            pom.texts("//" + tag).forEach(source -> sources.add(source.replace("${project.basedir}/", "")));
        }
        Map<Boolean, List<String>> byIsMain = sources.stream()
                .map(source -> Path.of(folder, source).normalize().toString())
                .distinct()
                .collect(Collectors.partitioningBy(source -> source.matches(".*/src/(main|simulation)/.*")));
        return new MavenModule(
                folder,
                pom.text("/project/artifactId"),
                dependencies,
                new HashSet<>(pom.texts(own + "[not(scope='test')]/artifactId")),
                reads,
                byIsMain.getOrDefault(true, List.of()),
                byIsMain.getOrDefault(false, List.of()),
                pom.text("/project/properties/tests.plain.skip").equals("true"));
    }

    /// Returns the modules that `./althing test` builds and tests without `--all`.
    MavenModules withoutExtended() {
        return new MavenModules(
                all.stream().filter(module -> !module.isExtended()).toList());
    }

    /// Returns the modules whose tests may be affected by changes to these files. These are the
    /// modules that contain or read the files, and the modules that depend on changed code.
    ///
    /// @param files paths relative to the checkout
    List<MavenModule> affectedBy(Collection<String> files) {
        if (files.stream().anyMatch(file -> SHARED.contains(file.replaceFirst("/.*", "")))) {
            return all;
        }
        Set<String> changed = new HashSet<>();
        List<MavenModule> affected = new ArrayList<>();
        for (MavenModule mavenModule : all) {
            boolean isTestChanged = files.stream().anyMatch(mavenModule::isTestFile);
            boolean isMainChanged = mavenModule.dependencies().stream().anyMatch(changed::contains)
                    || files.stream().anyMatch(mavenModule::isMainFile);
            if (isMainChanged) {
                changed.add(mavenModule.artifact());
            }
            if (isMainChanged || isTestChanged) {
                changed.add(mavenModule.artifact() + TESTS);
            }
            if (isMainChanged || isTestChanged || files.stream().anyMatch(mavenModule::reads)) {
                affected.add(mavenModule);
            }
        }
        return affected;
    }
}
