package io.althing.cli.migrate.compose;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Substitutes variables as Compose does: `$NAME`, `${NAME}`, and the forms with `-`, `+` and `?`.
/// A variable that is not set is empty.
final class Variables {
    private static final Pattern ASSIGNMENT = Pattern.compile(
            "(?m)^[ \\t]*(?:export +)?([\\w.-]+)[ \\t]*[=:][ \\t]*(?:'([^']*)'|\"([^\"]*)\"|(.*?)(?: +#.*)?[ \\t]*$)");
    private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*");
    private static final Pattern EXPRESSION = Pattern.compile("(?s)(\\w+)(?:(:?)([-+?])(.*))?");

    private final Map<String, String> values;

    /// Reads the `.env` of a project's folder. The environment wins over that file.
    Variables(Path folder, Map<String, String> environment) {
        values = new HashMap<>(environment);
        read(folder.resolve(".env"), values);
    }

    /// Returns the variables of an `env_file`, which may be missing.
    Map<String, String> ofFile(Path file) {
        Map<String, String> found = new LinkedHashMap<>();
        read(file, found);
        return found;
    }

    private void read(Path file, Map<String, String> into) {
        Map<String, String> earlier = Map.copyOf(into);
        for (Matcher line = ASSIGNMENT.matcher(ProjectFiles.textOf(file)); line.find(); ) {
            if (!earlier.containsKey(line.group(1))) {
                String unquoted = line.group(3) != null ? line.group(3) : line.group(4);
                into.put(line.group(1), line.group(2) != null ? line.group(2) : substitute(unquoted));
            }
        }
    }

    String get(String name) {
        return values.getOrDefault(name, "");
    }

    String substitute(String text) {
        StringBuilder result = new StringBuilder();
        int at = 0;
        while (at < text.length()) {
            Matcher name = NAME.matcher(text).region(at + 1, text.length());
            int end = text.startsWith("${", at) ? closingBrace(text, at + 2) : -1;
            if (text.startsWith("$$", at)) {
                result.append('$');
                at += 2;
            } else if (end > 0) {
                result.append(evaluate(text.substring(at + 2, end)));
                at = end + 1;
            } else if (text.charAt(at) == '$' && name.lookingAt()) {
                result.append(get(name.group()));
                at = name.end();
            } else {
                result.append(text.charAt(at++));
            }
        }
        return result.toString();
    }

    private static int closingBrace(String text, int from) {
        int depth = 1;
        for (int at = from; at < text.length(); at++) {
            if (text.charAt(at) == '{') {
                depth++;
            } else if (text.charAt(at) == '}' && --depth == 0) {
                return at;
            }
        }
        return -1;
    }

    private String evaluate(String expression) {
        Matcher parts = EXPRESSION.matcher(expression);
        if (!parts.matches()) {
            return "";
        }
        String value = get(parts.group(1));
        boolean isSet = ":".equals(parts.group(2)) ? !value.isEmpty() : values.containsKey(parts.group(1));
        if ("-".equals(parts.group(3))) {
            return isSet ? value : substitute(parts.group(4));
        }
        if ("+".equals(parts.group(3))) {
            return isSet ? substitute(parts.group(4)) : "";
        }
        return value;
    }
}
