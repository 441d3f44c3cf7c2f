package io.althing.protocol.kubernetes.http;

import io.althing.feature.kubernetes.object.ApiStatusException;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/// The format of a response, chosen by the header `Accept`.
///
/// @param as the kind to convert the response to, such as `Table`; empty for the object itself
/// @param group the API group of that kind
/// @param version the API version of that kind
public record ResponseFormat(String mediaType, String as, String group, String version) {
    public static final String JSON = "application/json";
    public static final ResponseFormat PLAIN = new ResponseFormat(JSON, "", "", "");

    /// The accepted media types. YAML is among them, because JSON is valid YAML.
    private static final Set<String> MEDIA_TYPES = Set.of(JSON, "application/yaml", "application/*", "*/*");

    /// Returns the first format in an `Accept` header that the server can produce.
    ///
    /// @param forms the supported conversions, each as `GROUP/VERSION/KIND`; the plain object is
    ///     always supported
    /// @throws ApiStatusException 406 if no format is supported
    public static ResponseFormat choose(String accept, Set<String> forms) {
        if (accept.isBlank()) {
            return PLAIN;
        }
        for (String range : accept.split(",", -1)) {
            String[] parts = range.split(";", -1);
            String type = parts[0].strip().toLowerCase(Locale.ROOT);
            var format = new ResponseFormat(
                    type.endsWith("*") ? JSON : type,
                    parameter(parts, "as"),
                    parameter(parts, "g"),
                    parameter(parts, "v"));
            if (MEDIA_TYPES.contains(type)
                    && (format.as.isEmpty() || forms.contains(format.apiVersion() + "/" + format.as))) {
                return format;
            }
        }
        throw new ApiStatusException(
                406,
                "NotAcceptable",
                "only the following media types are accepted: application/json, application/yaml");
    }

    private static String parameter(String[] parts, String name) {
        return Stream.of(parts)
                .map(String::strip)
                .filter(part -> part.startsWith(name + "="))
                .map(part -> part.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }

    public String apiVersion() {
        return group + "/" + version;
    }
}
