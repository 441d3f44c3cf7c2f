package io.althing.feature.kubernetes.builtin;

import io.althing.api.mapping.PackagedFiles;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.resource.Resource;
import java.util.List;

/// The built-in resources, as `resources.txt` lists them. Their schemas and rules are loaded at the first use.
public final class BuiltinResources {
    private static final List<Resource> ALL = read();

    private BuiltinResources() {}

    /// Returns all built-in resources, except for CustomResourceDefinition and the review kinds.
    /// The preferred version of a group comes first.
    public static List<Resource> all() {
        return ALL;
    }

    private static List<Resource> read() {
        return PackagedFiles.text(BuiltinResources.class, "resources.txt")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> resource(line.split(" ", -1)))
                .toList();
    }

    private static Resource resource(String[] words) {
        int slash = words[0].indexOf('/');
        var type = new ApiResource(
                words[0].substring(0, Math.max(slash, 0)),
                words[0].substring(slash + 1),
                words[1],
                words[2],
                words[3].equals("Namespaced"));
        return new BuiltinResource(type, list(words[4]), list(words[5]), list(words[6]));
    }

    private static List<String> list(String word) {
        return word.equals("-") ? List.of() : List.of(word.split(",", -1));
    }
}
