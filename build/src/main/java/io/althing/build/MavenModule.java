package io.althing.build;

import java.util.List;
import java.util.Set;

/// One Maven module. All paths are relative to the checkout.
///
/// @param folder the folder of its POM, such as `protocols/etcd`
/// @param dependencies the artifact ids of the modules that it uses, including those that only its
///     tests use
/// @param mainDependencies the artifact ids of the modules that its main code uses
/// @param reads the files and folders outside the module that its tests read, from the property
///     `tests.read` of its POM
/// @param mainSources the folders of its main code, which can be outside `folder`
/// @param testSources the folders of its test code, which can be outside `folder`
/// @param isExtended whether its tests run only with `./althing test --all`, from the property
///     `tests.plain.skip` of its POM
public record MavenModule(
        String folder,
        String artifact,
        Set<String> dependencies,
        Set<String> mainDependencies,
        Set<String> reads,
        List<String> mainSources,
        List<String> testSources,
        boolean isExtended) {

    /// Returns whether a change of this file can change the module's jar.
    boolean isMainFile(String file) {
        return isInSourceSet(file, mainSources)
                || (isWithin(file, folder) && !file.matches(".*/src/(test|integration|acceptance|simulation)/.*"));
    }

    /// Returns whether this file is code or a resource of the module's tests.
    boolean isTestFile(String file) {
        return isInSourceSet(file, testSources);
    }

    boolean reads(String file) {
        return reads.stream().anyMatch(read -> isWithin(file, read));
    }

    /// Returns whether a file is in the parent folder of one of the source folders, such as
    /// `src/test` for `src/test/java`. This includes the resources beside the code.
    private static boolean isInSourceSet(String file, List<String> sources) {
        return sources.stream().anyMatch(source -> isWithin(file, source.substring(0, source.lastIndexOf('/'))));
    }

    private static boolean isWithin(String file, String folder) {
        return file.equals(folder) || file.startsWith(folder + "/");
    }
}
