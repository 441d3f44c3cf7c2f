package io.althing.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/// The results of the tests of one run, from Surefire's reports.
final class TestReports {
    /// The file that lists the expected skips, as regular expressions that match `Class.method:
    /// reason`.
    static final String EXPECTED_SKIPS = "build/expected-skips.txt";

    private static final int FAILURES_MAX = 10;
    private static final int OUTPUT_LINES_MAX = 40;

    /// A test that has failed.
    ///
    /// @param report the report of its class, relative to the checkout
    /// @param output the lines that the test has printed
    record Failure(String test, Path report, List<String> output) {}

    private final List<Failure> failed = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private int total;

    private TestReports() {}

    /// Reads the reports that were written since `start`.
    static TestReports since(FileTime start, MavenModules modules, Path checkout) throws IOException {
        TestReports reports = new TestReports();
        for (MavenModule module : modules.all()) {
            Path folder = checkout.resolve(module.folder()).resolve("target/surefire-reports");
            if (Files.isDirectory(folder)) {
                try (Stream<Path> files = Files.find(
                        folder,
                        2,
                        (file, attributes) -> file.getFileName().toString().matches("TEST-.*\\.xml")
                                && attributes.lastModifiedTime().compareTo(start) >= 0)) {
                    for (Path report : files.sorted().toList()) {
                        reports.read(report, checkout);
                    }
                }
            }
        }
        return reports;
    }

    private void read(Path report, Path checkout) throws IOException {
        try (var input = Files.newInputStream(report)) {
            XMLStreamReader xml = XMLInputFactory.newDefaultFactory().createXMLStreamReader(input);
            String test = "";
            List<String> output = new ArrayList<>();
            while (xml.hasNext()) {
                if (xml.next() != XMLStreamConstants.START_ELEMENT) {
                    continue;
                }
                switch (xml.getLocalName()) {
                    case "testcase" -> {
                        total++;
                        test = xml.getAttributeValue(null, "classname").replaceFirst(".*\\.", "") + "."
                                + xml.getAttributeValue(null, "name");
                        output = new ArrayList<>();
                    }
                    case "skipped" -> skipped.add(test + ": " + reasonOfSkip(xml));
                    case "failure", "error" -> failed.add(new Failure(test, checkout.relativize(report), output));
                    case "system-out", "system-err" ->
                        xml.getElementText().lines().forEach(output::add);
                    default -> {}
                }
            }
        } catch (XMLStreamException e) {
            throw new IOException("cannot read " + report + ": " + e.getMessage(), e);
        }
    }

    private static String reasonOfSkip(XMLStreamReader xml) throws XMLStreamException {
        // An assumption that fails has its reason in the stack trace, not in the attribute.
        String message = xml.getAttributeValue(null, "message");
        String reason = message == null ? xml.getElementText().strip() : message;
        return reason.lines().findFirst().orElse("");
    }

    /// Returns the number of tests that have passed or failed.
    int executed() {
        return total - skipped.size();
    }

    List<Failure> failed() {
        return failed;
    }

    /// Returns each skipped test as `Class.method: reason`.
    List<String> skipped() {
        return skipped;
    }

    /// Returns the skipped tests that [#EXPECTED_SKIPS] does not list. Maven reports success for a
    /// skipped test, so a program that is missing would otherwise switch off its tests without
    /// anyone noticing.
    List<String> unexpectedSkips(Path checkout) throws IOException {
        List<Pattern> expected = Files.readAllLines(checkout.resolve(EXPECTED_SKIPS)).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(Pattern::compile)
                .toList();
        return skipped.stream()
                .filter(test ->
                        expected.stream().noneMatch(each -> each.matcher(test).find()))
                .sorted()
                .toList();
    }

    /// Returns the last lines that each of the first failed tests has printed.
    String outputOfFailed() {
        StringBuilder text = new StringBuilder();
        failed.stream()
                .filter(failure -> !failure.output().isEmpty())
                .limit(FAILURES_MAX)
                .forEach(failure -> {
                    text.append(
                            "The last output of %s; all of it is in %s:%n".formatted(failure.test(), failure.report()));
                    failure.output().stream()
                            .skip(Math.max(0, failure.output().size() - OUTPUT_LINES_MAX))
                            .forEach(line -> text.append("  %.300s%n".formatted(line)));
                });
        return text.toString();
    }
}
