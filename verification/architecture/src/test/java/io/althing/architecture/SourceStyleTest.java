package io.althing.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.architecture.docs.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The style rules of CONTRIBUTING.md that can be checked in the source text.
class SourceStyleTest {
    private static final int FILE_LINES_MAX = 400;
    private static final int METHOD_LINES_MAX = 60;
    private static final int COLUMNS_MAX = 120;
    private static final long FILE_BYTES_MAX = 500_000;
    static final Path ROOT = root();
    private static final Pattern METHOD = Pattern.compile("^ {4,8}[\\w@<].*\\) *(throws [\\w., ]+)?\\{$");
    private static final Pattern NAMED_TEST = Pattern.compile("`(\\w+Test)\\.(\\w+)`");
    private static final Pattern PLURAL_IN_PARENTHESES = Pattern.compile("\"[^\"]*[a-z]\\(e?s\\)[^\"]*\"");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)#]+)(#[^)]*)?\\)");

    /// Code that must not be in the sources, with what to do instead. Written in two parts, so that
    /// this file does not contain it.
    private static final List<String[]> BANNED_CODE = List.of(
            new String[] {"Thread" + ".sleep(", "wait for a condition"},
            new String[] {"TO" + "DO", "do it, or say in the page of known limits that it is not done"},
            new String[] {"keys.timeMillis()" + " + ", "use keys.timeAfter, which survives a jump of the clocks"},
            new String[] {"FIX" + "ME", "fix it"},
            new String[] {"@Dis" + "abled", "find the race"});

    private static Path root() {
        Path here = Path.of("").toAbsolutePath();
        return Files.exists(here.resolve("althing")) ? here : here.getParent().getParent();
    }

    static List<Path> files(String suffix) throws IOException {
        return Page.files(suffix).stream().filter(Files::isRegularFile).toList();
    }

    private static String at(Path file, int line) {
        return ROOT.relativize(file) + ":" + (line + 1) + ": ";
    }

    @Test
    void filesAndMethodsAreShort() throws IOException {
        List<String> findings = new ArrayList<>();
        for (Path file : files(".java")) {
            List<String> lines = Files.readAllLines(file);
            boolean isTest = file.toString().matches(".*/src/(test|integration|acceptance)/.*");
            // Comments do not count, so that the limit is never a reason to shorten an explanation.
            long codeLines = lines.stream()
                    .filter(line -> !line.strip().startsWith("//"))
                    .count();
            if (codeLines > FILE_LINES_MAX && !isTest) {
                findings.add(at(file, 0) + codeLines + " lines without comments; split it");
            }
            int began = -1;
            for (int i = 0; i < lines.size(); i++) {
                String line = lines.get(i);
                if (line.length() > COLUMNS_MAX) {
                    findings.add(at(file, i) + line.length() + " columns");
                }
                if (METHOD.matcher(line).matches() && !line.contains(" -> ") && !line.contains(" new ")) {
                    began = i;
                }
                boolean isEnd = began >= 0 && line.equals(" ".repeat(indent(lines.get(began))) + "}");
                if (isEnd && i - began - 1 > METHOD_LINES_MAX) {
                    findings.add(at(file, began) + (i - began - 1) + " lines in one method");
                }
                began = isEnd ? -1 : began;
            }
        }
        assertThat(findings).isEmpty();
    }

    @Test
    void consoleFilesAreShort() throws IOException {
        List<String> findings = new ArrayList<>();
        List<Path> pages = new ArrayList<>(files(".ts"));
        pages.addAll(files(".tsx"));
        for (Path file : pages) {
            List<String> lines = Files.readAllLines(file);
            if (lines.size() > FILE_LINES_MAX) {
                findings.add(at(file, 0) + lines.size() + " lines; split it");
            }
            for (int i = 0; i < lines.size(); i++) {
                if (lines.get(i).length() > COLUMNS_MAX && !file.endsWith(Path.of("text", "en.ts"))) {
                    findings.add(at(file, i) + lines.get(i).length() + " columns");
                }
            }
        }
        assertThat(findings).isEmpty();
        assertThat(pages).hasSizeGreaterThan(20);
    }

    private static int indent(String line) {
        return line.length() - line.stripLeading().length();
    }

    @Test
    void bannedCodeIsNotUsed() throws IOException {
        List<String> findings = new ArrayList<>();
        for (Path file : files(".java")) {
            List<String> lines = Files.readAllLines(file);
            for (int i = 0; i < lines.size(); i++) {
                for (String[] banned : BANNED_CODE) {
                    if (lines.get(i).contains(banned[0])) {
                        findings.add(at(file, i) + banned[0] + " — " + banned[1]);
                    }
                }
            }
        }
        assertThat(findings).isEmpty();
    }

    @Test
    void bannedWordsAreNotUsed() throws IOException {
        BannedWords bannedWords = BannedWords.read();
        List<String> findings = new ArrayList<>();
        for (Path file : files("")) {
            String path = ROOT.relativize(file).toString();
            if (!BannedWords.isChecked(path)) {
                continue;
            }
            List<String> lines = Files.readAllLines(file);
            for (int i = 0; i < lines.size(); i++) {
                for (String finding : bannedWords.in(path, lines.get(i))) {
                    findings.add(at(file, i) + finding);
                }
            }
        }
        assertThat(findings).isEmpty();
    }

    /// The feature for Kubernetes is exempt, because it repeats the messages of Kubernetes.
    @Test
    void messagesHaveNoPluralInParentheses() throws IOException {
        List<String> findings = new ArrayList<>();
        for (Path file : files(".java")) {
            String path = ROOT.relativize(file).toString();
            if (!path.contains("/src/main/") || path.startsWith("features/kubernetes/")) {
                continue;
            }
            List<String> lines = Files.readAllLines(file);
            for (int i = 0; i < lines.size(); i++) {
                if (PLURAL_IN_PARENTHESES.matcher(lines.get(i)).find()) {
                    findings.add(at(file, i) + "write the number and its noun with Plural.of");
                }
            }
        }
        assertThat(findings).isEmpty();
    }

    @Test
    void wordsAreFoundInTextAndIdentifiers() {
        BannedWords bannedWords = BannedWords.parse(
                List.of("# comment", "gate, gates = port", "the late = stopped members", "allow gate docs/", ""));
        assertThat(bannedWords.in("A.java", "int openGate = HTTPGates.FRONT_GATE;"))
                .containsExactly("'gate': write port", "'gates': write port");
        assertThat(bannedWords.in("A.java", "/// The late ones, investigated.")).hasSize(1);
        assertThat(bannedWords.in("docs/a.md", "a gate")).isEmpty();
    }

    @Test
    void suppressedWarningsGiveTheirReason() throws IOException {
        List<String> findings = new ArrayList<>();
        for (Path file : files(".java")) {
            List<String> lines = Files.readAllLines(file);
            for (int i = 0; i < lines.size(); i++) {
                boolean isSuppressed = lines.get(i).strip().startsWith("@SuppressWarnings(");
                boolean hasReason = lines.get(i).contains("//")
                        || (i > 0 && lines.get(i - 1).strip().startsWith("//"));
                if (isSuppressed && !hasReason) {
                    findings.add(at(file, i) + "say why");
                }
            }
        }
        assertThat(findings).isEmpty();
    }

    @Test
    void everyPackageIsDescribedAndNullMarked() throws IOException {
        List<String> findings = new ArrayList<>();
        for (Path file : files(".java")) {
            Path page = file.resolveSibling("package-info.java");
            boolean isMain = file.toString().matches(".*/src/(main|simulation)/.*");
            // @NullMarked can annotate a module, so the compiler of Java 8 warns the users of such a package.
            String required = file.toString().contains("/verification/embedded/") ? "///" : "@NullMarked";
            if (isMain && (!Files.exists(page) || !Files.readString(page).contains(required))) {
                findings.add(ROOT.relativize(file.getParent()) + ": no package-info.java with @NullMarked");
            }
        }
        assertThat(findings.stream().distinct().toList()).isEmpty();
    }

    @Test
    void linksInDocumentsResolve() throws IOException {
        List<String> findings = new ArrayList<>();
        for (Path file : files(".md")) {
            Matcher links = LINK.matcher(Files.readString(file));
            while (links.find()) {
                String target = links.group(1);
                if (!target.contains("://") && !Files.exists(file.resolveSibling(target))) {
                    findings.add(ROOT.relativize(file) + ": " + target);
                }
            }
        }
        assertThat(findings).isEmpty();
    }

    /// Tables of documented cases name the tests that prove them.
    @Test
    void testsThatDocumentsNameExist() throws IOException {
        List<String> findings = new ArrayList<>();
        List<Path> sources = files("Test.java");
        int named = 0;
        for (Path file : files(".md")) {
            Matcher names = NAMED_TEST.matcher(Files.readString(file));
            while (names.find()) {
                named++;
                boolean isThere = false;
                for (Path source : sources) {
                    isThere |= source.endsWith(names.group(1) + ".java")
                            && Files.readString(source).contains("void " + names.group(2) + "(");
                }
                if (!isThere) {
                    findings.add(ROOT.relativize(file) + ": " + names.group());
                }
            }
        }
        assertThat(findings).isEmpty();
        assertThat(named).isGreaterThan(30);
    }

    @Test
    void noFileIsLarge() throws IOException {
        List<String> findings = new ArrayList<>();
        for (Path file : files("")) {
            if (Files.size(file) > FILE_BYTES_MAX) {
                findings.add(ROOT.relativize(file) + ": " + Files.size(file) + " bytes");
            }
        }
        assertThat(findings).isEmpty();
    }
}
