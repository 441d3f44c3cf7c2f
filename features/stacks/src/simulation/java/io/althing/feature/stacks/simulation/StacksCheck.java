package io.althing.feature.stacks.simulation;

import io.althing.feature.stacks.state.StackModule;
import io.althing.feature.stacks.state.StackTables;
import io.althing.feature.stacks.state.StackTables.Holder;
import io.althing.feature.stacks.state.StackTables.Version;
import io.althing.feature.stacks.state.StackTables.Waiter;
import io.althing.simulation.check.HistoryRecorder;
import io.althing.simulation.check.KeyspaceReplay;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Replays the history of the simulated stack. It checks that only the holder of the lock writes,
/// that clients get the lock in the order of their arrival, and that no resource is ever lost.
final class StacksCheck {
    static final String NAME = "shop";

    /// The stack at one revision.
    ///
    /// @param writer the id of the apply that wrote the current state
    private record Seen(
            @Nullable Holder holder,
            List<Waiter> queue,
            String writer,
            long serial,
            SortedSet<String> resources,
            List<String> journal) {
        static Seen of(KeyspaceView keys) {
            return new Seen(
                    StackTables.LOCKS.get(keys, NAME),
                    StackTables.queue(keys, NAME),
                    StackTables.current(keys, NAME) instanceof Version version
                            ? version.content().upload()
                            : "",
                    StacksCheck.serial(keys),
                    StacksCheck.resources(keys),
                    StacksCheck.journal(keys));
        }

        String lockId() {
            return holder == null ? "" : holder.client().id();
        }

        boolean knows(String resource) {
            return resources.contains(resource) || journal.contains(resource);
        }
    }

    private final HistoryRecorder history;
    private final SortedSet<String> confirmed = new TreeSet<>();
    private long checked;

    StacksCheck(HistoryRecorder history) {
        this.history = history;
    }

    static long serial(KeyspaceView keys) {
        return StackTables.current(keys, NAME) instanceof Version version
                ? version.content().serial()
                : 0;
    }

    static SortedSet<String> resources(KeyspaceView keys) {
        var resources = new TreeSet<String>();
        if (StackTables.current(keys, NAME) instanceof Version version) {
            StackTables.CHUNKS
                    .where(NAME, version.content().upload())
                    .values(keys, 1)
                    .forEach(chunk ->
                            resources.addAll(List.of(chunk.bytes().toString().split(" ", -1))));
        }
        return resources;
    }

    static List<String> journal(KeyspaceView keys) {
        return StackTables.JOURNAL.where(NAME).values(keys, Integer.MAX_VALUE).stream()
                .map(record -> record.bytes().toString())
                .toList();
    }

    /// Records that the cluster has confirmed to a client that this resource is stored.
    void confirmed(String resource) {
        confirmed.add(resource);
    }

    /// Checks the whole history, and returns the number of facts that were checked.
    long check() {
        var keys = new KeyspaceReplay();
        Seen before = Seen.of(keys);
        for (var change : history.history().entrySet()) {
            keys.follow(change.getValue());
            StackModule.MACHINE.checkInvariants(keys);
            Seen after = Seen.of(keys);
            checkLock(before, after, change.getKey());
            checkData(before, after, change.getKey());
            before = after;
        }
        for (String resource : confirmed) {
            require(before.knows(resource), resource + " was confirmed, and is lost", keys.revision());
        }
        return checked;
    }

    private void checkLock(Seen before, Seen after, long revision) {
        if (after.holder instanceof Holder holder && !after.lockId().equals(before.lockId())) {
            require(before.holder == null, after.lockId() + " gets the lock of " + before.lockId(), revision);
            require(
                    holder.client().readsJournal() || before.journal.isEmpty(),
                    "Terraform gets the lock beside a journal",
                    revision);
            List<String> ids =
                    before.queue.stream().map(each -> each.client().id()).toList();
            for (Waiter ahead : before.queue.subList(0, Math.max(0, ids.indexOf(after.lockId())))) {
                boolean isExcused = ahead.dueMillis() <= history.latestMillis(revision)
                        || (!ahead.client().readsJournal() && !before.journal.isEmpty());
                require(
                        isExcused,
                        after.lockId() + " overtakes " + ahead.client().id(),
                        revision);
            }
        }
    }

    private void checkData(Seen before, Seen after, long revision) {
        if (!after.writer.equals(before.writer)) {
            String lockId = after.writer.startsWith("unlocked") ? "" : after.writer;
            require(
                    lockId.equals(before.lockId()),
                    after.writer + " writes under the lock '" + before.lockId() + "'",
                    revision);
            require(after.serial > before.serial, after.writer + " writes an old serial", revision);
            require(after.resources.containsAll(before.resources), after.writer + " forgets resources", revision);
            require(after.resources.containsAll(before.journal), after.writer + " ignores the journal", revision);
        }
        require(before.journal.stream().allMatch(after::knows), "a record of the journal is lost", revision);
        require(
                new TreeSet<>(after.journal).size() == after.journal.size(),
                "the journal has a record twice",
                revision);
        for (String record : after.journal) {
            require(
                    before.journal.contains(record) || record.startsWith(before.lockId() + "/"),
                    record + " is appended without the lock",
                    revision);
        }
    }

    private void require(boolean holds, String problem, long revision) {
        checked++;
        if (!holds) {
            throw new AssertionError("stacks: " + problem + " at revision " + revision);
        }
    }
}
