package io.althing.build;

import java.util.Set;

/// One Maven module.
///
/// @param folder relative to the checkout, such as `protocols/etcd`
/// @param dependencies artifact ids of modules, including those that only its tests need
/// @param reads files and folders outside of the module that its tests read, relative to the
/// checkout: the property `tests.read` of its pom
record MavenModule(String folder, String artifact, Set<String> dependencies, Set<String> reads) {
    /// @param file relative to the checkout
    boolean contains(String file) {
        return isWithin(file, folder);
    }

    boolean reads(String file) {
        return reads.stream().anyMatch(read -> isWithin(file, read));
    }

    private static boolean isWithin(String file, String folder) {
        return file.equals(folder) || file.startsWith(folder + "/");
    }
}
