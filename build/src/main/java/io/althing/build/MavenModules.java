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
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;

/// The Maven modules of a checkout, ordered so that each module comes after its dependencies.
public record MavenModules(List<MavenModule> all) {
    /// The paths of Maven's shared settings. A change to them may affect every module.
    private static final Set<String> SHARED = Set.of("pom.xml", ".mvn");

    /// The suffix of a dependency on a module's test classes.
    private static final String TESTS = ":tests";

    /// Reads the root pom and those of its modules.
    public static MavenModules of(Path checkout) throws IOException {
        List<MavenModule> mavenModules = new ArrayList<>();
        for (String folder : texts(pom(checkout), "modules", "module").toList()) {
            mavenModules.add(module(checkout, folder));
        }
        return new MavenModules(List.copyOf(mavenModules));
    }

    private static MavenModule module(Path checkout, String folder) throws IOException {
        Element pom = pom(checkout.resolve(folder));
        List<Element> used = children(pom, "dependencies")
                .flatMap(all -> children(all, "dependency"))
                .filter(each -> text(each, "groupId").equals("io.althing"))
                .toList();
        Set<String> mainDependencies = used.stream()
                .filter(each -> !text(each, "scope").equals("test"))
                .map(each -> text(each, "artifactId"))
                .collect(Collectors.toSet());
        Set<String> dependencies = used.stream()
                .map(each -> text(each, "artifactId") + (text(each, "type").equals("test-jar") ? TESTS : ""))
                .collect(Collectors.toSet());
        Set<String> reads = texts(pom, "properties", "tests.read")
                .flatMap(names -> Stream.of(names.split("\\s+")))
                .collect(Collectors.toSet());
        List<String> sources = new ArrayList<>(List.of("src/main/java", "src/test/java", "src/test/kotlin"));
        for (String tag : List.of("source", "root", "testSourceDirectory")) {
            NodeList elements = pom.getElementsByTagName(tag);
            for (int i = 0; i < elements.getLength(); i++) {
                sources.add(elements.item(i).getTextContent().strip().replace("${project.basedir}/", ""));
            }
        }
        Map<Boolean, List<String>> byIsMain = sources.stream()
                .map(source -> Path.of(folder, source).normalize().toString())
                .distinct()
                .collect(Collectors.partitioningBy(source -> source.matches(".*/src/(main|simulation)/.*")));
        return new MavenModule(
                folder,
                text(pom, "artifactId"),
                dependencies,
                mainDependencies,
                reads,
                byIsMain.getOrDefault(true, List.of()),
                byIsMain.getOrDefault(false, List.of()),
                texts(pom, "properties", "tests.plain.skip").anyMatch("true"::equals));
    }

    /// Returns the modules that `./althing test` builds and tests without `--all`.
    MavenModules withoutExtended() {
        return new MavenModules(
                all.stream().filter(module -> !module.isExtended()).toList());
    }

    private static Element pom(Path folder) throws IOException {
        return Pom.read(folder.resolve("pom.xml")).xml().getDocumentElement();
    }

    private static Stream<Element> children(Element parent, String name) {
        List<Element> found = new ArrayList<>();
        for (Node each = parent.getFirstChild(); each != null; each = each.getNextSibling()) {
            if (each instanceof Element element && element.getTagName().equals(name)) {
                found.add(element);
            }
        }
        return found.stream();
    }

    private static Stream<String> texts(Element parent, String list, String name) {
        return children(parent, list)
                .flatMap(all -> children(all, name))
                .map(each -> each.getTextContent().strip());
    }

    private static String text(Element parent, String name) {
        return children(parent, name)
                .map(each -> each.getTextContent().strip())
                .findFirst()
                .orElse("");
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
