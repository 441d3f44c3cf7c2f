package io.althing.feature.coordination.simulation;

import io.althing.node.Outcome;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.StoreWatcher;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A writer and a watcher that use any member of both sites, and the checks of what they see.
///
/// Each write has a number, and names the write that it follows. It compares the revision of the
/// key `head`, sets that key, adds a key `write/N`, and replaces the key `live/N` of the earlier
/// write by its own. So the keys of a store tell which history it has, and whether it mixes two.
///
/// A primary that has gone back in time issues its revisions again, which no other side can
/// prevent. Only that excuses a stale compare or a missed event. A planned switch continues those
/// revisions at the other site, and only a promotion with a jump ends them.
final class WriteChain {

    private static final long MILLI = 1_000_000;
    private static final Bytes HEAD = Bytes.utf8("head");

    /// @param life the [SimulatedSite#life] of the cluster that got the write
    private record Write(int parent, int life) {}

    private final SimScheduler scheduler;
    private final List<SimulatedSite> sites;
    private final RandomGenerator random;

    /// By number. The write 0 stands for an empty store.
    private final List<Write> writes = new ArrayList<>(List.of(new Write(0, 0)));

    private final List<String> violations = new ArrayList<>();
    private int watchedWrite;
    private long watchedRevision = 1;

    WriteChain(SimScheduler scheduler, List<SimulatedSite> sites) {
        this.scheduler = scheduler;
        this.sites = sites;
        this.random = scheduler.randomness().of("chain of writes", 0);
    }

    void step() {
        SimulatedSite site = sites.get(random.nextInt(2));
        SimulatedSite readSite = random.nextInt(4) == 0 ? sites.get(random.nextInt(2)) : site;
        if (anyMember(readSite) instanceof SimMember reader && anyMember(site) instanceof SimMember writer) {
            watch(reader.member().store());
            write(site, writer, head(reader.member().store()));
        }
        scheduler.after(random.nextLong(100 * MILLI), this::step);
    }

    private @Nullable SimMember anyMember(SimulatedSite site) {
        SimMember member = site.cluster.member(1 + random.nextInt(3));
        return member.isUp() && member.member().isCaughtUp() ? member : null;
    }

    private void write(SimulatedSite site, SimMember at, @Nullable KeyValue head) {
        int parent = numberOf(head);
        int number = writes.size();
        int life = site.life;
        writes.add(new Write(parent, life));
        site.receivedWrites.set(number);
        var isUnchanged = new KeyCondition(
                KeyRange.single(HEAD),
                KeyCondition.Target.MOD,
                KeyCondition.Relation.EQUAL,
                head == null ? 0 : head.modRevision(),
                Bytes.EMPTY);
        // Without this second comparison, an excused stale compare would mix two histories.
        var isSame = new KeyCondition(
                KeyRange.single(HEAD), KeyCondition.Target.VALUE, KeyCondition.Relation.EQUAL, 0, text("", parent));
        boolean mayBeExcused = head != null && sites.stream().anyMatch(each -> each.life > 0);
        var command = new Command.Transaction(
                mayBeExcused ? List.of(isUnchanged, isSame) : List.of(isUnchanged),
                List.of(
                        put(HEAD, number),
                        put(text("write/", number), number),
                        put(text("live/", number), number),
                        new Command.DeleteRange(KeyRange.single(text("live/", parent)), false)),
                List.of(RangeQuery.of(KeyRange.single(HEAD))));
        at.attempt(() -> at.member().write(command, outcome -> {
            if (outcome instanceof Outcome.Answered<CommandResult>(CommandResult.Transaction result)) {
                if (result.isSucceeded()) {
                    site.acknowledged(number, at.member());
                } else if (head != null && result.commandResults().getFirst() instanceof CommandResult.Range found) {
                    found.pairs().stream()
                            .filter(now -> now.modRevision() == head.modRevision() && !isExcused(parent, numberOf(now)))
                            .filter(now -> !isUndone(parent, numberOf(now)))
                            .forEach(now -> violations.add("a stale compare succeeds: revision " + now.modRevision()
                                    + " is both write " + parent + " and write " + numberOf(now)));
                }
            }
        }));
    }

    private boolean isExcused(int one, int other) {
        return writes.get(one).life != writes.get(other).life;
    }

    /// Returns whether a fault has taken `write` from its primary, and `later` goes on without it.
    private boolean isUndone(int write, int later) {
        return sites.stream().anyMatch(site -> site.undoneWrites.get(write))
                && !historyOf(later).get(write);
    }

    private BitSet historyOf(int head) {
        var history = new BitSet();
        for (int number = head; number != 0; number = writes.get(number).parent) {
            history.set(number);
        }
        return history;
    }

    /// Continues the watch at a store, as a client does that changes members all the time.
    private void watch(Store store) {
        try (StoreWatcher watcher =
                store.watches().open(KeyRange.single(HEAD), watchedRevision + 1, true, true, false, () -> {})) {
            switch (watcher.poll(1 << 20)) {
                case StoreWatcher.PollResult.Events(var events, var _, var _) ->
                    events.forEach(event -> watched(event, store));
                case StoreWatcher.PollResult.Compacted _ -> {
                    watchedWrite = numberOf(head(store));
                    watchedRevision = store.revision();
                }
                case StoreWatcher.PollResult.NoEvents _ -> {}
            }
        }
    }

    private void watched(KeyEvent event, Store store) {
        int number = numberOf(event.pair());
        int parent = writes.get(number).parent;
        boolean hasJumped = store.sites().lostWrites().revision() > watchedRevision;
        boolean isExcused = isExcused(watchedWrite, number)
                || isExcused(watchedWrite, parent)
                || (!hasJumped && isUndone(watchedWrite, number));
        if (parent != watchedWrite && !isExcused) {
            violations.add("a watcher gets write " + number + " after " + watchedWrite + ", and not after " + parent);
        }
        watchedWrite = number;
        watchedRevision = event.pair().modRevision();
    }

    /// Returns the numbers of the writes that a store has.
    ///
    /// @throws AssertionError if the store has not exactly the writes of one history
    BitSet writesIn(Store store, String where) {
        int head = numberOf(head(store));
        BitSet history = historyOf(head);
        BitSet found = numbers(store, "write/");
        if (!found.equals(history)) {
            found.xor(history);
            throw new AssertionError(where + " mixes histories, or a stale compare has succeeded: writes " + found);
        }
        BitSet live = numbers(store, "live/");
        live.clear(head);
        if (!live.isEmpty()) {
            throw new AssertionError(where + " has the deleted keys of the writes " + live);
        }
        return found;
    }

    void check() {
        if (!violations.isEmpty()) {
            throw new AssertionError(violations.getFirst());
        }
    }

    private static BitSet numbers(Store store, String prefix) {
        var numbers = new BitSet();
        var range = new KeyRange(Bytes.utf8(prefix), Bytes.utf8(prefix + "~"));
        store.rangeUnchecked(RangeQuery.of(range)).pairs().forEach(pair -> numbers.set(numberOf(pair)));
        return numbers;
    }

    private static @Nullable KeyValue head(Store store) {
        List<KeyValue> found =
                store.rangeUnchecked(RangeQuery.of(KeyRange.single(HEAD))).pairs();
        return found.isEmpty() ? null : found.getFirst();
    }

    private static int numberOf(@Nullable KeyValue pair) {
        return pair == null ? 0 : Integer.parseInt(new String(pair.value().array(), StandardCharsets.UTF_8));
    }

    private static Bytes text(String prefix, int number) {
        return Bytes.utf8(prefix + number);
    }

    private static Command.Put put(Bytes key, int number) {
        return new Command.Put(key, text("", number), 0, false, false, false);
    }
}
