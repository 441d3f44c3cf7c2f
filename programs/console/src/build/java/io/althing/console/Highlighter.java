package io.althing.console;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Marks the comments, strings, keywords and literals of a code block with the classes that `docs.css` colours. A
/// language is one regular expression with a named group for each class.
final class Highlighter {
    private static final List<String> CLASSES = List.of("comment", "string", "keyword", "literal");

    private static final String SLASH_COMMENT = "//.*|/\\*(?s:.*?)\\*/";
    private static final String HASH_COMMENT = "(?<!\\S)#.*";
    private static final String STRING =
            "\"\"\"(?s:.*?)\"\"\"|\"(?:[^\"\\\\\\n]++|\\\\.)*+\"|(?<!\\w)'(?:[^'\\\\\\n]++|\\\\.)*+'";
    private static final String LITERAL =
            "(?<![\\w.:/-])(?:\\d[\\d_]*+(?:\\.\\d++)?+L?|true|false|null|True|False|None)(?![\\w.:/-])";
    private static final String NOTHING = "(?!)";

    private static final Pattern JAVA = language(SLASH_COMMENT, "@\\w+|" + words("""
            abstract assert boolean break byte case catch char class continue default do double else enum extends final
            finally float for if implements import instanceof int interface long new package private protected public
            record return sealed static super switch synchronized this throw throws try var void volatile while yield
            """));
    private static final Pattern KOTLIN = language(SLASH_COMMENT, words("""
            catch class data else finally for fun if import in is object override package private return suspend throw
            try val var when while
            """));
    private static final Pattern SCRIPT = language(SLASH_COMMENT, words("""
            async await catch class const else export for from function if import let new of return throw try while
            """));
    private static final Pattern GO = language(SLASH_COMMENT, words("""
            case const defer else for func go if import nil package range return select struct switch type var
            """));
    private static final Pattern PYTHON = language(HASH_COMMENT, words("""
            and as async await class def elif else except finally for from if import in is lambda not or pass raise
            return try while with yield
            """));
    private static final Pattern SHELL = language(
            HASH_COMMENT,
            "(?<!\\S)" + words("case cd do done elif else esac export fi for if then until while") + "(?![\\w=-])");
    private static final Pattern PROTO = language(SLASH_COMMENT, words("""
            enum extend import map message oneof option optional package repeated reserved returns rpc service stream
            syntax
            """));
    private static final Pattern SQL = language("--.*", "(?i:" + words("""
            alter and by create default delete exists from index insert into key not on or order primary select set
            table unique update values where
            """) + ")");
    private static final Pattern YAML = language(HASH_COMMENT, "(?<!\\S)[\\w./-]++(?=:(?:\\s|$))");
    private static final Pattern SETTINGS = language(HASH_COMMENT, "^[ \\t]*+[\\w.\\[\\]-]++(?= *[={\"])");

    private static final Map<String, Pattern> LANGUAGES = Map.ofEntries(
            Map.entry("java", JAVA),
            Map.entry("kotlin", KOTLIN),
            Map.entry("kt", KOTLIN),
            Map.entry("kts", KOTLIN),
            Map.entry("js", SCRIPT),
            Map.entry("ts", SCRIPT),
            Map.entry("go", GO),
            Map.entry("python", PYTHON),
            Map.entry("py", PYTHON),
            Map.entry("sh", SHELL),
            Map.entry("bash", SHELL),
            Map.entry("proto", PROTO),
            Map.entry("sql", SQL),
            Map.entry("yaml", YAML),
            Map.entry("yml", YAML),
            Map.entry("properties", SETTINGS),
            Map.entry("hcl", SETTINGS),
            Map.entry("tf", SETTINGS),
            Map.entry("json", language(NOTHING, NOTHING)),
            Map.entry("xml", language("<!--(?s:.*?)-->", "(?<=<|</)[\\w.:-]+")),
            // Only the prompt is marked, because most lines are the output of a command.
            Map.entry("console", pattern("^\\$(?= )", NOTHING, NOTHING, NOTHING)));

    private Highlighter() {}

    /// Returns the code as HTML. Code in an unknown language is only escaped.
    static String toHtml(String code, String language) {
        Pattern pattern = LANGUAGES.get(language);
        if (pattern == null) {
            return Article.escape(code);
        }
        StringBuilder html = new StringBuilder();
        int end = 0;
        for (Matcher token = pattern.matcher(code); token.find(); end = token.end()) {
            html.append(Article.escape(code.substring(end, token.start())));
            for (String name : CLASSES) {
                if (token.start(name) >= 0) {
                    html.append("<span class=\"" + name + "\">" + Article.escape(token.group()) + "</span>");
                }
            }
        }
        return html.append(Article.escape(code.substring(end))).toString();
    }

    private static Pattern language(String comment, String keyword) {
        return pattern(comment, STRING, keyword, LITERAL);
    }

    private static Pattern pattern(String comment, String string, String keyword, String literal) {
        String groups = "(?<comment>%s)|(?<string>%s)|(?<keyword>%s)|(?<literal>%s)";
        return Pattern.compile(groups.formatted(comment, string, keyword, literal), Pattern.MULTILINE);
    }

    private static String words(String list) {
        return "(?<![\\w.])(?:" + String.join("|", list.strip().split("\\s+")) + ")\\b";
    }
}
