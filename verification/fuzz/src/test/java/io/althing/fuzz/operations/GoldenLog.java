package io.althing.fuzz.operations;

import io.althing.journal.Journal;
import io.althing.journal.JournalException;
import io.althing.journal.JournalOptions;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.MemberStartException;
import io.althing.node.recovery.LogEntryHandler;
import io.althing.node.request.CommandBatch;
import io.althing.node.runtime.MemberStartup;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.EntryTime;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.InflaterInputStream;

/// The log of a golden data directory. It has each operation in a state in which it succeeds,
/// which random requests reach too seldom.
///
/// @param states the stores that were built so far, by the number of entries that they have applied
record GoldenLog(
        int featureLevel, List<Entry> entries, List<Example> examples, TreeMap<Integer, MemoryDirectory> states) {
    private static final String FILE = "integration/src/test/resources/golden/level-%d.golden";

    /// @param time includes the steady time. A replay without it can give other revisions, in which the
    ///     handles and tokens of later examples are not valid
    record Entry(long term, long index, EntryTime time, List<Command> commands) {
        Entry(long term, long index, long timeMillis, List<Command> commands) {
            this(term, index, EntryTime.of(timeMillis), commands);
        }

        long timeMillis() {
            return time.millis();
        }
    }

    /// @param entry the place of its entry in [#entries]
    /// @param position of its command in that entry
    record Example(int entry, int position, Target target, Record request) {}

    /// Reads the log of the newest feature level.
    ///
    /// @param directory empty
    static GoldenLog read(Path directory, List<Target> targets)
            throws IOException, MemberStartException, JournalException {
        return read(directory, targets, FeatureLevel.NEWEST);
    }

    static GoldenLog read(Path directory, List<Target> targets, int featureLevel)
            throws IOException, MemberStartException, JournalException {
        unpack(directory, featureLevel);
        var log = new GoldenLog(
                featureLevel, new ArrayList<>(), new ArrayList<>(), new TreeMap<>(Map.of(0, new MemoryDirectory())));
        var identity = MemberStartup.storedIdentity(directory).orElseThrow().identity();
        try (var journal =
                Journal.open(new LocalDisk(), directory.resolve("journal"), identity, JournalOptions.DEFAULT)) {
            for (LogEntry entry : journal.read(journal.start().position().index() + 1, Integer.MAX_VALUE)) {
                if (entry.kind() == EntryKind.COMMAND) {
                    var batch = CommandBatch.decode(entry.payload());
                    log.add(
                            new Entry(entry.term(), entry.index(), batch.time(), LogEntryHandler.decodeCommands(batch)),
                            targets);
                }
            }
        }
        return log;
    }

    /// `PackedDirectory` in `verification/integration` writes this format.
    private static void unpack(Path directory, int featureLevel) throws IOException {
        Path file =
                Path.of(Files.exists(Path.of("verification")) ? "verification" : "..", FILE.formatted(featureLevel));
        List<String> parts = List.of(Files.readString(file).replace("\r", "").split("\nfile ", -1));
        for (String part : parts.subList(1, parts.size())) {
            String[] words = part.split("\\s", 3);
            Path target = directory.resolve(words[0]);
            Files.createDirectories(target.getParent());
            try (var in = new InflaterInputStream(
                    new ByteArrayInputStream(Base64.getMimeDecoder().decode(words[2])))) {
                Files.write(target, Arrays.copyOf(in.readAllBytes(), Integer.parseInt(words[1])));
            }
        }
    }

    private void add(Entry entry, List<Target> targets) {
        for (int position = 0; position < entry.commands.size(); position++) {
            Command plain = entry.commands.get(position).unwrap();
            for (Command command : plain instanceof Command.Batch batch ? batch.commands() : List.of(plain)) {
                for (Target target : targets) {
                    if (target.requestOf(command) instanceof Record request) {
                        examples.add(new Example(entries.size(), position, target, request));
                    }
                }
            }
        }
        entries.add(entry);
    }

    /// Returns a store with all that comes before an example. It continues the nearest earlier
    /// state, because replaying the whole log takes as long as a run of the fuzzer.
    MemoryDirectory stateBefore(Example example) {
        var nearest = states.floorEntry(example.entry);
        MemoryDirectory state = continued(nearest.getValue(), entries.subList(nearest.getKey(), example.entry));
        states.put(example.entry, state);
        return continued(state, List.of(before(example).getLast()));
    }

    private static MemoryDirectory continued(MemoryDirectory state, List<Entry> entries) {
        MemoryDirectory directory = state.copy();
        try (Store store = Store.open(directory.open(), CheckedStore.MODULES)) {
            replay(entries, store);
            store.flush();
        }
        return directory.copy();
    }

    /// Applies the entries that follow those of a store.
    static void replay(List<Entry> entries, Store store) {
        long index = store.applied().index();
        for (Entry entry : entries) {
            while (++index < entry.index()) {
                store.apply(entry.term(), index, List.of());
            }
            store.apply(entry.term(), index, entry.time(), entry.commands(), ApplySupervisor.STRICT);
        }
        store.publish();
    }

    /// Returns all that comes before an example.
    List<Entry> before(Example example) {
        var all = new ArrayList<>(entries.subList(0, example.entry));
        Entry own = entries.get(example.entry);
        all.add(new Entry(own.term, own.index, own.time, own.commands.subList(0, example.position)));
        return all;
    }
}
