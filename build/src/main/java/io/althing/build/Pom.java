package io.althing.build;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.w3c.dom.Document;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/// The POM of a library in Maven's repository, or of a module.
public record Pom(Path file, Document xml) {
    private static final XPath XPATH = XPathFactory.newDefaultInstance().newXPath();

    /// A licence as a POM names it. The URL can be empty.
    public record Licence(String name, String url) {}

    /// Returns the jars in a file with a class path that Maven has written, sorted by their names.
    public static List<Path> jarsIn(Path classPath) throws IOException {
        return Stream.of(Files.readString(classPath).strip().split(File.pathSeparator))
                .map(Path::of)
                .sorted(Comparator.comparing(Path::getFileName))
                .toList();
    }

    /// Returns the POM of a jar in the repository, whose folder is `group/artifact/version`.
    public static Pom beside(Path jar) throws IOException {
        int names = jar.getNameCount();
        return read(jar.resolveSibling(jar.getName(names - 3) + "-" + jar.getName(names - 2) + ".pom"));
    }

    public static Pom read(Path file) throws IOException {
        try {
            return new Pom(
                    file,
                    DocumentBuilderFactory.newDefaultInstance()
                            .newDocumentBuilder()
                            .parse(file.toFile()));
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    /// Returns the name and URL of each licence in this POM. If the POM lists none, returns the
    /// licences of its parent.
    ///
    /// @throws IOException if neither the POM nor any parent lists a licence
    public List<Licence> licences() throws IOException {
        List<Licence> licences = new ArrayList<>();
        for (int i = 1; i <= texts("/project/licenses/license").size(); i++) {
            String licence = "/project/licenses/license[" + i + "]";
            licences.add(new Licence(text(licence + "/name"), text(licence + "/url")));
        }
        if (licences.isEmpty() && text("/project/parent").isEmpty()) {
            throw new IOException(file + " names no licence, so the library must not be distributed");
        }
        return licences.isEmpty() ? parent().licences() : licences;
    }

    private Pom parent() throws IOException {
        String artifact = text("/project/parent/artifactId");
        String version = text("/project/parent/version");
        return read(repository()
                .resolve(text("/project/parent/groupId").replace('.', '/'))
                .resolve(Path.of(artifact, version, artifact + "-" + version + ".pom")));
    }

    /// Returns the root of Maven's repository, by going up past the folders of the version, the
    /// artifact and the group.
    private Path repository() {
        return file.resolveSibling("../".repeat(2 + group().split("\\.").length));
    }

    public String group() {
        return text("/project/groupId | /project/parent[not(../groupId)]/groupId");
    }

    /// Returns the text of the element at an XPath, or an empty string if there is none.
    public String text(String path) {
        return texts(path).stream().findFirst().orElse("");
    }

    /// Returns the texts of all elements at an XPath, with normalized white space.
    public List<String> texts(String path) {
        try {
            List<String> texts = new ArrayList<>();
            for (Node each : XPATH.evaluateExpression(path, xml, XPathNodes.class)) {
                texts.add(each.getTextContent().strip().replaceAll("\\s+", " "));
            }
            return texts;
        } catch (XPathExpressionException e) {
            throw new IllegalArgumentException(path + " is not an XPath", e);
        }
    }
}
