package io.althing.platform.nativeapi;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Extracts the `//` comments above the declarations in `.proto` files. Generated descriptors have
/// no comments, so this class reads the source files. It finds each file on the class path under
/// its import name, such as `althing/v1/keys.proto`.
final class ProtoComments {
    /// Matches one token of a `.proto` file: a comment on a line of its own, an empty line, text to
    /// skip, the end of a statement, or code.
    private static final Pattern TOKEN = Pattern.compile(
            "^[ \\t]*// ?(?<comment>.*)\\R?|(?<gap>^[ \\t]*\\R)|//.*|/\\*(?s:.*?)\\*/|\"(?:[^\"\\\\]|\\\\.)*+\""
                    + "|(?<end>[{};])|(?<code>\\w+|(?s:.))",
            Pattern.MULTILINE);

    private static final Pattern DECLARATION =
            Pattern.compile("^\\s*(?:message|enum|service|rpc)\\s+(?<type>\\w+)|(?<field>\\w+)\\s*=");

    private final Map<String, Map<String, String>> byFile = new HashMap<>();

    /// Returns the comment of a declaration, or an empty string if it has none. For a whole file,
    /// this is the comment above `syntax`.
    String of(GenericDescriptor declaration) {
        FileDescriptor file = declaration.getFile();
        String name = declaration instanceof FileDescriptor
                ? qualified(file.getPackage(), "syntax")
                : declaration.getFullName();
        return byFile.computeIfAbsent(file.getName(), _ -> parse(file.getPackage(), source(file)))
                .getOrDefault(name, "");
    }

    private static String source(FileDescriptor file) {
        try (InputStream in = ProtoComments.class.getClassLoader().getResourceAsStream(file.getName())) {
            return in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file.getName() + " from its jar", e);
        }
    }

    /// Parses a `.proto` file, and returns its comments by the full names of their declarations.
    static Map<String, String> parse(String protoPackage, String source) {
        Map<String, String> comments = new HashMap<>();
        var scopes = new ArrayDeque<String>();
        scopes.push(protoPackage);
        var comment = new StringBuilder();
        var statement = new StringBuilder();
        for (Matcher token = TOKEN.matcher(source); token.find(); ) {
            if (token.group("comment") != null) {
                comment.append(token.group("comment")).append('\n');
            } else if (token.group("gap") != null) {
                comment.setLength(0);
            } else if (token.group("code") != null) {
                statement.append(token.group());
            } else if (token.group("end") != null) {
                // The fields of a oneof belong to the message around it.
                String scope = scopes.element();
                Matcher declared = DECLARATION.matcher(statement);
                if (declared.find()) {
                    String type = declared.group("type");
                    scope = qualified(scope, type == null ? declared.group("field") : type);
                    comments.putIfAbsent(scope, comment.toString().strip());
                }
                if (token.group().equals("{")) {
                    scopes.push(scope);
                } else if (token.group().equals("}")) {
                    scopes.pop();
                }
                comment.setLength(0);
                statement.setLength(0);
            }
        }
        return comments;
    }

    private static String qualified(String scope, String name) {
        return scope.isEmpty() ? name : scope + "." + name;
    }
}
