package io.althing.feature.kubernetes.builtin.rules;

import io.althing.api.mapping.PackagedFiles;
import io.althing.feature.kubernetes.builtin.field.ObjectField;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The validation rules of the built-in types, as the text files of this package state them. A
/// line without indentation names types, and each indented line below it is a rule for these types:
///
/// ```
/// SeccompProfile AppArmorProfile
///   localhostProfile: required if type=Localhost
/// PodSecurityContext
///   runAsUser supplementalGroups[]: 0..2147483647
/// ```
///
/// A rule has the form `PATHS: CHECK, CHECK if CONDITIONS`. [FieldPath] explains the paths,
/// [FieldChecks] lists the checks, and [FieldRule] explains the conditions.
public final class FieldRules {
    private static final Map<String, List<FieldRule>> BY_TYPE =
            read("pods", "volumes", "workloads", "network", "cluster", "devices", "status");

    private FieldRules() {}

    /// Applies the rules of a type to a part of an object, and adds the errors to the part's list.
    ///
    /// @param type a short name, such as `Container` or `apps.DeploymentSpec`
    public static void check(String type, ObjectField part) {
        BY_TYPE.getOrDefault(type, List.of()).forEach(rule -> rule.check(part));
    }

    static Map<String, List<FieldRule>> byType() {
        return BY_TYPE;
    }

    private static Map<String, List<FieldRule>> read(String... files) {
        Map<String, List<FieldRule>> rules = new HashMap<>();
        for (String file : files) {
            List<String> types = List.of();
            for (String line : lines(file)) {
                if (line.startsWith(" ")) {
                    FieldRule rule = FieldRule.parse(line.strip());
                    types.forEach(type ->
                            rules.computeIfAbsent(type, _ -> new ArrayList<>()).add(rule));
                } else {
                    types = FieldRule.words(line);
                }
            }
        }
        return rules;
    }

    /// Returns the lines of a file without comments. A line with four spaces of indentation is
    /// joined to the line before it.
    private static List<String> lines(String name) {
        return PackagedFiles.text(FieldRules.class, name + ".txt")
                .replace("\n    ", " ")
                .lines()
                .filter(line -> !line.isBlank() && !line.strip().startsWith("#"))
                .toList();
    }
}
