package io.althing.feature.kubernetes.object;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// The syntax rules for names and keys. Their error messages are the same as in Kubernetes.
public enum NameFormat {
    DNS_LABEL,
    DNS_SUBDOMAIN,
    DNS_1035_LABEL,
    /// The key of a label or of an annotation, such as `example.com/tier`.
    QUALIFIED_NAME,
    LABEL_VALUE,
    /// Any name that is valid as one segment of a URL path, such as the name of a role.
    PATH_SEGMENT,
    /// A key of a ConfigMap or a Secret.
    DATA_KEY,
    PORT_NAME;

    private static final String LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
    private static final String NAME = "([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]";
    private static final String ENDS = "and must start and end with an alphanumeric character";
    private static final String NAME_RULE = "consist of alphanumeric characters, '-', '_' or '.', " + ENDS;
    private static final Form LABEL_FORM = new Form(
            Pattern.compile(LABEL),
            63,
            "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', " + ENDS,
            "my-name",
            "123-abc");
    private static final Form SUBDOMAIN_FORM = new Form(
            Pattern.compile(LABEL + "(\\." + LABEL + ")*"),
            253,
            "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', " + ENDS,
            "example.com");
    private static final Form SERVICE_FORM = new Form(
            Pattern.compile("[a-z]([-a-z0-9]*[a-z0-9])?"),
            63,
            "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start "
                    + "with an alphabetic character, and end with an alphanumeric character",
            "my-name",
            "abc-123");
    private static final Form NAME_FORM =
            new Form(Pattern.compile(NAME), 63, "must " + NAME_RULE, "MyName", "my.name", "123-abc");
    private static final Form VALUE_FORM = new Form(
            Pattern.compile("(" + NAME + ")?"),
            63,
            "a valid label must be an empty string or " + NAME_RULE,
            "MyValue",
            "my_value",
            "12345");
    private static final Form KEY_FORM = new Form(
            Pattern.compile("[-._a-zA-Z0-9]+"),
            253,
            "a valid config key must consist of alphanumeric characters, '-', '_' or '.'",
            "key.name",
            "KEY_NAME",
            "key-name");

    private record Form(Pattern pattern, int lengthMax, String rule) {
        /// Longer texts are not matched against the pattern, because the matcher needs stack space
        /// for each repetition of a group. They fail the length check anyway.
        private static final int MATCHED_MAX = 512;

        Form(Pattern pattern, int lengthMax, String rule, String... examples) {
            this(
                    pattern,
                    lengthMax,
                    rule + " (e.g. '" + String.join("',  or '", examples) + "', regex used for validation is '"
                            + pattern + "')");
        }

        boolean matches(String text) {
            return text.length() > MATCHED_MAX || pattern.matcher(text).matches();
        }

        List<String> errors(String prefix, String text) {
            List<String> errors = new ArrayList<>(0);
            if (text.length() > lengthMax) {
                errors.add(prefix + "must be no more than " + lengthMax + " characters");
            }
            if (!matches(text)) {
                errors.add(prefix + rule);
            }
            return errors;
        }
    }

    /// Returns a message for each rule that the text violates; an empty list if the text is valid.
    public List<String> errors(String text) {
        return switch (this) {
            case DNS_LABEL ->
                text.contains(".") && SUBDOMAIN_FORM.matches(text)
                        ? List.of("must not contain dots")
                        : LABEL_FORM.errors("", text);
            case DNS_SUBDOMAIN -> SUBDOMAIN_FORM.errors("", text);
            case DNS_1035_LABEL -> SERVICE_FORM.errors("", text);
            case QUALIFIED_NAME -> qualifiedNameErrors(text);
            case LABEL_VALUE -> VALUE_FORM.errors("", text);
            case PATH_SEGMENT -> segmentErrors(text);
            case DATA_KEY -> keyErrors(text);
            case PORT_NAME -> portErrors(text);
        };
    }

    private static List<String> qualifiedNameErrors(String text) {
        int slash = text.indexOf('/');
        if (slash != text.lastIndexOf('/')) {
            return List.of("a qualified name " + NAME_FORM.rule
                    + " with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')");
        }
        List<String> errors = new ArrayList<>(0);
        if (slash == 0) {
            errors.add("prefix part must be non-empty");
        } else if (slash > 0) {
            errors.addAll(SUBDOMAIN_FORM.errors("prefix part ", text.substring(0, slash)));
        }
        if (slash == text.length() - 1) {
            errors.add("name part must be non-empty");
        }
        errors.addAll(NAME_FORM.errors("name part ", text.substring(slash + 1)));
        return errors;
    }

    private static List<String> segmentErrors(String text) {
        if (text.equals(".") || text.equals("..")) {
            return List.of("may not be '" + text + "'");
        } else if (text.length() > 1024) {
            return List.of("must be no more than 1024 characters");
        }
        return List.of("/", "%").stream()
                .filter(text::contains)
                .map(each -> "may not contain '" + each + "'")
                .toList();
    }

    private static List<String> keyErrors(String text) {
        List<String> errors = KEY_FORM.errors("", text);
        if (text.equals(".") || text.equals("..")) {
            errors.add("must not be '" + text + "'");
        } else if (text.startsWith("..")) {
            errors.add("must not start with '..'");
        }
        return errors;
    }

    private static List<String> portErrors(String text) {
        List<String> errors = new ArrayList<>(0);
        if (text.length() > 15) {
            errors.add("must be no more than 15 characters");
        }
        if (text.isEmpty()
                || !text.chars().allMatch(c -> c == '-' || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'))) {
            errors.add("must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)");
        }
        if (text.chars().noneMatch(c -> c >= 'a' && c <= 'z')) {
            errors.add("must contain at least one letter (a-z)");
        }
        if (text.contains("--")) {
            errors.add("must not contain consecutive hyphens");
        }
        if (text.startsWith("-") || text.endsWith("-")) {
            errors.add("must not begin or end with a hyphen");
        }
        return errors;
    }
}
