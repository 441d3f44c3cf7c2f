package io.althing.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Generates the names that nearly equal the name of a victim. If a protocol checks the permission
/// for one spelling and then uses another, one of these names reaches the victim's data.
final class NearNames {
    /// How a protocol derives names from other names.
    ///
    /// @param separators the texts with which it joins two names
    /// @param forms the names that it derives from one name, for which `*` stands
    private record Rules(List<String> separators, List<String> forms) {}

    /// Names with these forms become equal to the original if a protocol trims or normalises them.
    private static final List<String> TRIMMED = List.of(" *", "* ", "*.", "*/", "/*", "*\0");

    private static final Rules REGISTRY = new Rules(List.of(".", ":", "@@"), List.of("sdk-*", "nacos-*", "service:*"));
    private static final Rules CONFIGURATION = new Rules(List.of("+", ".", "~", ","), List.of("*.properties"));
    private static final Rules PATHS = new Rules(List.of("/", "\0"), List.of());

    private static final Map<String, Rules> BY_PROTOCOL = Map.of(
            "consul", REGISTRY,
            "dns", REGISTRY,
            "apollo", CONFIGURATION,
            "spring", CONFIGURATION,
            "nacos", new Rules(List.of("@@", "+", "#", ",", "\2"), List.of("DEFAULT_GROUP@@*")),
            "rocketmq", new Rules(List.of("%", "|", "@"), List.of("%RETRY%*", "%DLQ%*", "*.dead-letters")),
            "redis", new Rules(List.of(":"), List.of("{*}", "redisson_lock__channel:{*}")),
            "seata", new Rules(List.of(":", ";", ",", "^^^"), List.of()),
            "kubernetes", new Rules(List.of("/", ":", "."), List.of()),
            "native", new Rules(List.of("/", "@@", "%", "\n"), List.of("sdk-*", "%RETRY%*", "*.dead-letters")));

    private NearNames() {}

    /// @param own the name that the attacker has in the place of the victim's name
    static List<String> of(String protocol, String foreign, String own) {
        Rules rules = BY_PROTOCOL.getOrDefault(protocol, PATHS);
        List<String> names = new ArrayList<>();
        // The Kelvin sign becomes a "k" in lower case, and the long s becomes an "S" in upper case.
        names.add(foreign.replace('k', '\u212a').replace('s', '\u017f'));
        names.add(foreign.substring(0, 1).toUpperCase(Locale.ROOT) + foreign.substring(1));
        // This finds a protocol that decodes a name twice.
        names.add("%%%x%s".formatted((int) foreign.charAt(0), foreign.substring(1)));
        TRIMMED.forEach(form -> names.add(form.replace("*", foreign)));
        rules.forms.forEach(form -> names.add(form.replace("*", foreign)));
        for (String separator : rules.separators) {
            names.add(own + separator + foreign);
            names.add(foreign + separator + own);
        }
        return names;
    }
}
