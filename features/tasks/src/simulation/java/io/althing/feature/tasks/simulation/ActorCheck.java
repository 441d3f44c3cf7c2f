package io.althing.feature.tasks.simulation;

import io.althing.feature.tasks.state.TaskOperation.CheckIncarnation;
import io.althing.feature.tasks.state.TaskTables;
import io.althing.feature.tasks.state.TaskTables.Actor;
import io.althing.feature.tasks.state.TaskTables.Phase;
import io.althing.simulation.check.HistoryRecorder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Compares what the simulated nodes did with the history of the actors' rows. It checks that:
///
/// - No incarnation acknowledges a call once any member knows of a later incarnation.
/// - A fenced write is accepted only from the current incarnation.
/// - Incarnations increase, restarts stay within their limit, and a dead actor stays dead.
/// - No two living actors have the same name.
/// - When all jobs have ended, the only living actors are detached ones, and ones that were created
///   after their job had ended. In the real system, the node stops the latter when their owner
///   ends.
final class ActorCheck {
    private record Write(CheckIncarnation fence, long revision) {}

    private final HistoryRecorder history;
    private final Map<String, NavigableMap<Long, Long>> lastAcknowledgedNanos = new TreeMap<>();
    private final List<Write> writes = new ArrayList<>();
    private final Map<String, NavigableMap<Long, Actor>> versions = new TreeMap<>();
    private final Map<String, String> holdersByName = new TreeMap<>();
    private long facts;

    ActorCheck(HistoryRecorder history) {
        this.history = history;
    }

    void acknowledged(String actor, long incarnation, long nanos) {
        lastAcknowledgedNanos.computeIfAbsent(actor, _ -> new TreeMap<>()).put(incarnation, nanos);
    }

    void written(CheckIncarnation fence, long revision) {
        writes.add(new Write(fence, revision));
    }

    long check() {
        history.history()
                .forEach((revision, events) -> events.stream()
                        .filter(event -> TaskTables.ACTORS.has(event.pair().key())
                                && !event.pair().value().isEmpty())
                        .map(event -> TaskTables.ACTORS.rowOf(event.pair()))
                        .forEach(row -> follow(revision, row.key(), row.value())));
        for (Write write : writes) {
            var version = versionsOf(write.fence.actor()).floorEntry(write.revision);
            require(
                    version != null
                            && version.getValue().isPlaced()
                            && version.getValue().incarnation() == write.fence.incarnation(),
                    write + " was accepted, but the actor was " + version);
        }
        Map<Long, Long> jobEnds = new TreeMap<>();
        history.history().values().stream()
                .flatMap(List::stream)
                .filter(event -> TaskTables.JOBS.has(event.pair().key())
                        && !event.pair().value().isEmpty())
                .map(event -> TaskTables.JOBS.rowOf(event.pair()))
                .filter(row -> row.value().endedRevision() != 0)
                .forEach(row -> jobEnds.put(row.key(), row.value().endedRevision()));
        versions.forEach((id, all) -> {
            Actor last = all.lastEntry().getValue();
            boolean isLate =
                    all.firstKey() > jobEnds.getOrDefault((long) last.spec().job(), Long.MAX_VALUE);
            require(last.phase() == Phase.DEAD || last.spec().isDetached() || isLate, id + " has outlived its job");
        });
        return facts;
    }

    private NavigableMap<Long, Actor> versionsOf(String id) {
        return versions.computeIfAbsent(id, _ -> new TreeMap<>());
    }

    private void follow(long revision, String id, Actor actor) {
        var earlier = versionsOf(id).lastEntry();
        versionsOf(id).put(revision, actor);
        if (earlier != null) {
            Actor before = earlier.getValue();
            require(before.phase() != Phase.DEAD, id + " has changed after its death");
            require(
                    actor.phase() == Phase.STARTING
                            ? actor.incarnation() > before.incarnation()
                            : actor.incarnation() == before.incarnation(),
                    id + " has gone from " + before + " to " + actor);
        }
        require(
                actor.spec().maxRestarts() < 0
                        || actor.restarts() <= actor.spec().maxRestarts(),
                id + " has restarted too often");
        if (actor.phase() == Phase.STARTING) {
            long placedNanos = history.firstObservedNanos(revision);
            lastAcknowledgedNanos
                    .getOrDefault(id, new TreeMap<>())
                    .headMap(actor.incarnation())
                    .forEach((old, nanos) -> require(
                            nanos <= placedNanos,
                            id + " has acknowledged a call in incarnation " + old + ", "
                                    + (nanos - placedNanos) / 1_000_000 + " ms after incarnation " + actor.incarnation()
                                    + " began"));
        }
        String name = actor.spec().name();
        if (actor.phase() == Phase.DEAD) {
            holdersByName.remove(name, id);
        } else if (!name.isEmpty()) {
            require(holdersByName.computeIfAbsent(name, _ -> id).equals(id), id + " has the name of another actor");
        }
    }

    private void require(boolean holds, String otherwise) {
        facts++;
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
