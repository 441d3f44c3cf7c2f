package io.althing.cli.migrate.services;

import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.engine.Waits;
import io.althing.cli.migrate.services.Registration.Role;
import io.althing.cli.migrate.services.Snapshot.Pair;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps the copies in one registry equal to their originals, and renews them. All that it
/// remembers are times, so a new follower needs nothing from its predecessor.
final class Copier {
    /// Limits the writes of one pass, so that renewals and a takeover never wait long.
    static final int WRITES_MAX = 1_000;

    /// A registry lists a write only after a moment. An equal write is not repeated before this.
    private static final Duration REPEAT = Duration.ofSeconds(5);

    private final BridgedRegistry registry;
    private final LongSupplier clockNanos;

    /// The time between renewals, and the time for which orphans stay after a failure.
    private final long quarterNanos;

    private Map<String, Memory> memories = new HashMap<>();
    private long heldUntilNanos;

    /// What the copier knows about the copy with one id. Only one task changes it at a time.
    private static final class Memory {
        /// What was last written, until the registry lists it.
        @Nullable
        Registration unconfirmed;

        long repeatNanos;
        long renewalNanos;

        @Nullable
        Long orphanedNanos;

        String problem = "";
    }

    /// The result of a pass.
    ///
    /// @param isComplete false if writes were left for a later pass
    /// @param problems a line for each instance whose copy cannot be written
    record Result(boolean isComplete, List<String> problems) {}

    /// The work of one pass, in the order of its urgency. An instance that is gone makes calls
    /// fail, and writes that the registry has rejected before must not keep others waiting.
    private record Plan(
            List<Callable<Boolean>> renewals,
            List<Callable<Boolean>> removals,
            List<Callable<Boolean>> writes,
            List<Callable<Boolean>> repetitions) {}

    private interface Write {
        void run() throws IOException;
    }

    Copier(BridgedRegistry registry, Duration keep, LongSupplier clockNanos) {
        this.registry = registry;
        this.clockNanos = clockNanos;
        this.quarterNanos = keep.toNanos() / 4;
        this.heldUntilNanos = clockNanos.getAsLong();
    }

    /// Keeps orphans for a while, because the other registry was not readable. After a restart, it
    /// may be empty until its clients have registered again.
    void holdOrphans() {
        heldUntilNanos = clockNanos.getAsLong() + quarterNanos;
    }

    /// Forgets its writes, because its own registry was not readable and may have lost them.
    void forget() {
        memories = new HashMap<>();
    }

    Result copy(Collection<Pair> pairs) throws IOException {
        long now = clockNanos.getAsLong();
        Map<String, Memory> next = new HashMap<>();
        var plan = new Plan(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        boolean isHolding = false;
        for (Pair pair : pairs) {
            Memory memory = memories.get(pair.copyId());
            if (memory == null) {
                memory = new Memory();
                memory.renewalNanos = now;
            }
            next.put(pair.copyId(), memory);
            if (pair.original() instanceof Registration original) {
                memory.orphanedNanos = null;
                plan(pair, original, memory, now, plan);
            } else if (pair.isOrphan() && isHeld(memory, now)) {
                isHolding = true;
            } else {
                memory.unconfirmed = null;
                plan.removals().add(task(pair, memory, () -> remove(pair.copies())));
            }
        }
        memories = next;
        List<Callable<Boolean>> writes = Stream.of(plan.removals(), plan.writes(), plan.repetitions())
                .flatMap(List::stream)
                .toList();
        Waits.all(
                Stream.concat(plan.renewals().stream(), writes.stream().limit(WRITES_MAX))
                        .toList(),
                BridgeScope.REQUESTS_MAX);
        return new Result(
                writes.size() <= WRITES_MAX && !isHolding,
                next.values().stream()
                        .map(memory -> memory.problem)
                        .filter(problem -> !problem.isEmpty())
                        .sorted()
                        .toList());
    }

    /// Repeated failures must not hold an orphan for ever, so each orphan has its own limit.
    private boolean isHeld(Memory memory, long now) {
        long since = Objects.requireNonNullElse(memory.orphanedNanos, now);
        memory.orphanedNanos = since;
        return now - heldUntilNanos < 0 && now - since < quarterNanos;
    }

    private void plan(Pair pair, Registration original, Memory memory, long now, Plan plan) {
        Registration kept = pair.copies().stream()
                .filter(each -> each.role() == Role.COPY)
                .findFirst()
                .orElse(null);
        boolean isWritten = memory.unconfirmed != null && memory.unconfirmed.looksLike(original);
        // If the original has changed back after a write, an equal copy is one that the registry listed too early.
        if (kept != null && kept.looksLike(original) && (isWritten || memory.unconfirmed == null)) {
            memory.unconfirmed = null;
            memory.problem = "";
            List<Registration> stale = pair.copies().stream()
                    .filter(each -> each.role() != Role.COPY)
                    .toList();
            if (now - memory.renewalNanos >= 0) {
                plan.renewals().add(task(pair, memory, () -> renew(original, kept, memory, now)));
            } else if (!stale.isEmpty()) {
                plan.removals().add(task(pair, memory, () -> remove(stale)));
            }
        } else if (!isWritten || now - memory.repeatNanos >= 0) {
            Registration copy = kept != null || pair.copies().isEmpty()
                    ? kept
                    : pair.copies().getFirst();
            (isWritten ? plan.repetitions() : plan.writes()).add(task(pair, memory, () -> {
                memory.unconfirmed = original;
                memory.repeatNanos = now + Math.min(REPEAT.toNanos(), quarterNanos);
                registry.put(original, copy);
                memory.renewalNanos = now + quarterNanos;
                memory.problem = isWritten && !pair.difference().isEmpty()
                        ? pair.endpoint() + ": " + pair.difference() + ", although it was written"
                        : "";
            }));
        }
    }

    private void renew(Registration original, Registration copy, Memory memory, long now) throws IOException {
        if (!registry.renew(copy)) {
            registry.put(original, copy);
        }
        memory.renewalNanos = now + quarterNanos;
    }

    private void remove(List<Registration> copies) throws IOException {
        for (Registration copy : copies) {
            registry.remove(copy);
        }
    }

    /// A registry that rejects one copy must still get the others.
    private static Callable<Boolean> task(Pair pair, Memory memory, Write write) {
        return () -> {
            try {
                write.run();
            } catch (JsonServer.Refused e) {
                memory.problem = pair.endpoint() + ": " + e.getMessage();
            }
            return true;
        };
    }
}
