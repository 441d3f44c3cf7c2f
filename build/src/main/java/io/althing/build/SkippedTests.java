package io.althing.build;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/// Finds tests that were skipped unexpectedly. Maven reports success for a skipped test, so a
/// program that is missing would otherwise switch off its tests without anyone noticing.
final class SkippedTests {
    /// The file that lists the expected skips, as regular expressions that match `Class.method:
    /// reason`.
    static final String EXPECTED = "build/expected-skips.txt";

    private SkippedTests() {}

    /// Returns each skipped test of the run that began at `start` as `Class.method: reason`, unless
    /// [#EXPECTED] lists it.
    static List<String> unexpectedSince(FileTime start, MavenModules modules, Path checkout) throws IOException {
        List<Pattern> expected = Files.readAllLines(checkout.resolve(EXPECTED)).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(Pattern::compile)
                .toList();
        List<String> skipped = new ArrayList<>();
        for (MavenModule module : modules.all()) {
            Path folder = checkout.resolve(module.folder()).resolve("target/surefire-reports");
            if (Files.isDirectory(folder)) {
                try (DirectoryStream<Path> reports = Files.newDirectoryStream(folder, "TEST-*.xml")) {
                    for (Path report : reports) {
                        if (Files.getLastModifiedTime(report).compareTo(start) >= 0) {
                            skipped.addAll(read(report));
                        }
                    }
                }
            }
        }
        return skipped.stream()
                .filter(test ->
                        expected.stream().noneMatch(each -> each.matcher(test).find()))
                .sorted()
                .toList();
    }

    private static List<String> read(Path report) throws IOException {
        List<String> skipped = new ArrayList<>();
        try (var input = Files.newInputStream(report)) {
            XMLStreamReader xml = XMLInputFactory.newDefaultFactory().createXMLStreamReader(input);
            String test = "";
            while (xml.hasNext()) {
                if (xml.next() != XMLStreamConstants.START_ELEMENT) {
                    continue;
                }
                if (xml.getLocalName().equals("testcase")) {
                    test = xml.getAttributeValue(null, "classname").replaceFirst(".*\\.", "") + "."
                            + xml.getAttributeValue(null, "name");
                } else if (xml.getLocalName().equals("skipped")) {
                    // An assumption that fails has its reason in the stack trace, not in the attribute.
                    String message = xml.getAttributeValue(null, "message");
                    String reason = message == null ? xml.getElementText().strip() : message;
                    skipped.add(test + ": " + reason.lines().findFirst().orElse(""));
                }
            }
        } catch (XMLStreamException e) {
            throw new IOException("cannot read " + report + ": " + e.getMessage(), e);
        }
        return skipped;
    }
}
