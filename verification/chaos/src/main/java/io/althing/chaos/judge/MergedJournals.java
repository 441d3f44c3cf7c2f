package io.althing.chaos.judge;

import io.althing.journal.JournalException;
import io.althing.journal.SegmentReader;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.store.engine.DurableFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Reads the replicated log from the journal files of running members.
///
/// No single journal is enough: a member that has received a snapshot lacks entries, and any
/// journal can have entries that were never committed. But in Raft an entry's term and index
/// determine all entries before it. So the log is the chain of predecessors of the most up-to-date
/// entry, and each link of the chain can come from any member.
record MergedJournals(List<Path> dataDirectories) {
    /// The folder in a data directory with hard links to segments that the member may delete.
    private static final String KEPT = "kept-for-judge";

    private record Link(LogEntry entry, LogPosition previous) {}

    /// Preserves the current segments until the next [#newestFirst]. Members delete a segment soon
    /// after a restart, so call this before a fault.
    void keep() throws IOException {
        for (Path data : dataDirectories) {
            Path kept = Files.createDirectories(data.resolve(KEPT));
            for (Path segment : segments(data.resolve("journal"))) {
                try {
                    Files.createLink(kept.resolve(segment.getFileName()), segment);
                } catch (FileAlreadyExistsException | NoSuchFileException _) {
                    // The segment is kept already, or the member has just deleted it.
                }
            }
            // The links must survive a loss of power.
            DurableFiles.sync(kept);
            DurableFiles.sync(data);
        }
    }

    /// Returns the log from its end backwards, as far as the journals have it without a gap.
    Stream<LogEntry> newestFirst() throws IOException {
        keep();
        Map<LogPosition, Link> links = new HashMap<>();
        for (Path data : dataDirectories) {
            Map<Long, LogPosition> log = new HashMap<>();
            for (Path segment : segments(data.resolve(KEPT))) {
                read(segment, log, links);
                Files.delete(segment);
            }
        }
        LogPosition end = links.keySet().stream()
                .reduce(LogPosition.ZERO, (one, other) -> one.isAtLeastAsUpToDateAs(other) ? one : other);
        return Stream.iterate(end, links::containsKey, position -> Objects.requireNonNull(links.get(position)).previous)
                .map(position -> Objects.requireNonNull(links.get(position)).entry);
    }

    /// Adds the entries of a segment to `links`.
    ///
    /// @param log the positions in this member's log so far, by index
    private static void read(Path segment, Map<Long, LogPosition> log, Map<LogPosition, Link> links)
            throws IOException {
        try {
            SegmentReader.read(segment, Files.readAllBytes(segment), tail -> log.put(tail.index(), tail), entry -> {
                log.put(entry.index(), entry.position());
                if (log.get(entry.index() - 1) instanceof LogPosition previous) {
                    links.putIfAbsent(entry.position(), new Link(entry, previous));
                }
            });
        } catch (JournalException e) {
            throw new IOException(e);
        }
    }

    private static List<Path> segments(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> SegmentReader.isSegment(String.valueOf(file.getFileName())))
                    .sorted()
                    .toList();
        }
    }
}
