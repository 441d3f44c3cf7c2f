package io.althing.build;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/// The modules of a checkout, each after its dependencies.
record MavenModules(List<MavenModule> all) {
    /// Maven's settings: a change may affect every module.
    private static final Set<String> SHARED = Set.of("pom.xml", ".mvn");

    /// The suffix of a dependency on a module's test classes.
    private static final String TESTS = ":tests";

    /// Reads the root pom and those of its modules.
    static MavenModules of(Path checkout) throws IOException {
        List<MavenModule> mavenModules = new ArrayList<>();
        for (String folder : texts(pom(checkout), "modules", "module").toList()) {
            mavenModules.add(module(checkout, folder));
        }
        return new MavenModules(List.copyOf(mavenModules));
    }

    private static MavenModule module(Path checkout, String folder) throws IOException {
        Element pom = pom(checkout.resolve(folder));
        Set<String> dependencies = children(pom, "dependencies")
                .flatMap(all -> children(all, "dependency"))
                .filter(each -> text(each, "groupId").equals("io.althing"))
                .map(each -> text(each, "artifactId") + (text(each, "type").equals("test-jar") ? TESTS : ""))
                .collect(Collectors.toSet());
        Set<String> reads = texts(pom, "properties", "tests.read")
                .flatMap(names -> Stream.of(names.split("\\s+")))
                .collect(Collectors.toSet());
        return new MavenModule(folder, text(pom, "artifactId"), dependencies, reads);
    }

    private static Element pom(Path folder) throws IOException {
        try {
            return DocumentBuilderFactory.newDefaultInstance()
                    .newDocumentBuilder()
                    .parse(folder.resolve("pom.xml").toFile())
                    .getDocumentElement();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("cannot read " + folder.resolve("pom.xml") + ": " + e.getMessage(), e);
        }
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

    /// Returns the modules whose tests may depend on these files: those that contain or read them,
    /// and all that depend on them.
    ///
    /// @param files relative to the checkout
    List<MavenModule> affectedBy(Collection<String> files) {
        if (files.stream().anyMatch(file -> SHARED.contains(file.replaceFirst("/.*", "")))) {
            return all;
        }
        Set<String> changed = new HashSet<>();
        List<MavenModule> affected = new ArrayList<>();
        for (MavenModule mavenModule : all) {
            List<String> own = files.stream().filter(mavenModule::contains).toList();
            boolean isMainChanged = mavenModule.dependencies().stream().anyMatch(changed::contains)
                    || own.stream().anyMatch(file -> !file.startsWith(mavenModule.folder() + "/src/test/"));
            if (isMainChanged) {
                changed.add(mavenModule.artifact());
            }
            if (isMainChanged || !own.isEmpty()) {
                changed.add(mavenModule.artifact() + TESTS);
            }
            if (isMainChanged || !own.isEmpty() || files.stream().anyMatch(mavenModule::reads)) {
                affected.add(mavenModule);
            }
        }
        return affected;
    }
}
