package io.althing.acceptance.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/// A recording of a member that was started without special flags, made with the JDK's `jcmd`.
record FlightRecording(TestCluster cluster, int member) {

    static FlightRecording start(TestCluster cluster, int member) throws IOException {
        FlightRecording recording = new FlightRecording(cluster, member);
        assertThat(recording.jcmd("JFR.start", "name=writes")).contains("Started recording");
        return recording;
    }

    /// Returns the events so far.
    List<RecordedEvent> dump(Path file) throws IOException {
        jcmd("JFR.dump", "name=writes", "filename=" + file);
        return RecordingFile.readAllEvents(file);
    }

    private String jcmd(String... command) throws IOException {
        return ChildProgram.jdk("jcmd", Long.toString(cluster.process(member).pid()))
                .arguments(command)
                .run()
                .orThrow();
    }
}
