package io.althing.node.maintenance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// Keeps the samples of [HistoryRetention] across restarts of a member. Without them, the age of
/// old versions would start at zero with each start, and members that restart often would never
/// compact by age.
///
/// The samples are saved as one text. If that text is lost or damaged, a compaction is only
/// delayed, so it need not be synced.
public interface SavedSamples {
    /// Returns the text that was written last, or an empty text if there is none.
    String read() throws IOException;

    void write(String text) throws IOException;

    /// Returns samples that are kept in a file of the member's data directory.
    static SavedSamples in(Path dataDirectory) {
        Path file = dataDirectory.resolve("history-samples");
        return new SavedSamples() {
            @Override
            public String read() throws IOException {
                return Files.exists(file) ? Files.readString(file) : "";
            }

            @Override
            public void write(String text) throws IOException {
                Path next = Files.writeString(dataDirectory.resolve("history-samples.new"), text);
                Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            }
        };
    }
}
