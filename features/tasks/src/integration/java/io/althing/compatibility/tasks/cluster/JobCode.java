package io.althing.compatibility.tasks.cluster;

import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;

/// Finds the runtime and the code of jobs.
final class JobCode {
    static final List<String> SHORT_RUN =
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dray.job.jvm-options.0=-XX:TieredStopAtLevel=1");

    private JobCode() {}

    /// What `althing classpath tasks` prints.
    static String classPath() throws IOException {
        return ServerProgram.ofProperty().tasksClassPath();
    }

    /// Returns the folder or the jar of a class.
    static Path codeOf(Class<?> type) {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
