package io.althing.protocol.nacos.http;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses a body of the type `multipart/form-data`. The body is passed as an ISO-8859-1 string,
/// with one character for each byte.
final class MultipartForm {
    private static final Pattern BOUNDARY = Pattern.compile("(?i)boundary=\"?([^\";]{1,70})");
    private static final Pattern NAME = Pattern.compile("(?i)[; ]name=\"?([^\";\r]{1,70})");
    private static final String END_OF_HEADERS = "\r\n\r\n";
    private static final int PARTS_MAX = 64;

    private MultipartForm() {}

    /// Returns the contents of the parts by name.
    ///
    /// @throws IllegalArgumentException if the form is damaged
    static Map<String, byte[]> parts(String contentType, String body) {
        Matcher boundary = BOUNDARY.matcher(contentType);
        String[] parts = boundary.find()
                ? ("\r\n" + body).split(Pattern.quote("\r\n--" + boundary.group(1)), PARTS_MAX + 2)
                : new String[0];
        if (parts.length < 2 || !parts[parts.length - 1].startsWith("--")) {
            throw new IllegalArgumentException("the form is incomplete, or has more than " + PARTS_MAX + " parts");
        }
        Map<String, byte[]> contents = new HashMap<>();
        for (String part : List.of(parts).subList(1, parts.length - 1)) {
            int end = part.indexOf(END_OF_HEADERS);
            Matcher name = NAME.matcher(part).region(0, Math.max(0, end));
            byte[] content = part.substring(Math.min(part.length(), end + END_OF_HEADERS.length()))
                    .getBytes(StandardCharsets.ISO_8859_1);
            if (!name.find() || contents.put(name.group(1), content) != null) {
                throw new IllegalArgumentException("each part of the form needs a name of its own");
            }
        }
        return contents;
    }
}
