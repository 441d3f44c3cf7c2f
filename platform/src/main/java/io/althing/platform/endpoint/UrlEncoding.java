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

/// Strictly decodes the paths, queries and forms of HTTP requests. Each character of an input
/// string represents one byte, as in the URI of a Netty request.
///
/// Use this class instead of Netty's `QueryStringDecoder`, which changes values without an error.
/// That decoder cuts values at `;` and `#`, replaces invalid UTF-8, reads unescaped bytes as
/// Latin-1, and drops parameters beyond its limit.
public final class UrlEncoding {
    @Limit(of = "parameters in a URL", per = Limit.Per.REQUEST)
    private static final int PARAMETERS_MAX = 1_024;

    private UrlEncoding() {}

    /// Parses a query or a form into the values of each parameter, in their original order. A
    /// parameter without `=` has an empty value.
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

    /// Decodes a path or one of its segments. Unlike in a query, a plus sign is not a space.
    ///
    /// @throws IllegalArgumentException if an escape is malformed, or the bytes are not UTF-8
    public static String path(String encoded) {
        return decode(encoded.replace("+", "%2B"));
    }

    /// Decodes percent escapes and plus signs. The error messages do not quote the text, because it
    /// can be a password.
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
