package io.althing.platform.endpoint;

import io.althing.store.data.Limit;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Decodes the paths, queries and forms of HTTP requests. Each character of an argument stands for
/// one byte, as in the URI of a Netty request.
///
/// Netty's `QueryStringDecoder` changes values without an error: it ends them at `;` and `#`,
/// replaces what is not UTF-8, reads bytes that are not escaped as Latin-1, and drops parameters
/// beyond its limit.
public final class UrlEncoding {
    @Limit(of = "parameters in a URL")
    private static final int PARAMETERS_MAX = 1_024;

    private UrlEncoding() {}

    /// Returns the values of the parameters of a query or a form by name, in order. A parameter
    /// without `=` has the empty value.
    ///
    /// @throws IllegalArgumentException if an escape is malformed, the bytes are not UTF-8, or
    ///     there are more than 1,024 parameters
    public static Map<String, List<String>> parameters(String query) {
        String[] pairs = query.split("&", PARAMETERS_MAX + 1);
        if (pairs.length > PARAMETERS_MAX) {
            throw new IllegalArgumentException("a request can have at most " + PARAMETERS_MAX + " parameters");
        }
        var parameters = new LinkedHashMap<String, List<String>>();
        for (String pair : pairs) {
            if (!pair.isEmpty()) {
                String[] parts = pair.split("=", 2);
                parameters
                        .computeIfAbsent(decode(parts[0]), _ -> new ArrayList<>())
                        .add(parts.length == 1 ? "" : decode(parts[1]));
            }
        }
        return parameters;
    }

    /// Decodes a path or a part of it, where a plus sign stands for itself.
    ///
    /// @throws IllegalArgumentException if an escape is malformed, or the bytes are not UTF-8
    public static String path(String encoded) {
        return decode(encoded.replace("+", "%2B"));
    }

    /// The errors do not quote the text, which can be a password.
    private static String decode(String encoded) {
        try {
            byte[] bytes =
                    URLDecoder.decode(encoded, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.ISO_8859_1);
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (IllegalArgumentException _) {
            throw new IllegalArgumentException("a % needs two hexadecimal digits: write the sign itself as %25");
        } catch (CharacterCodingException _) {
            throw new IllegalArgumentException("a name or value is not text in UTF-8: convert it before it is sent");
        }
    }
}
