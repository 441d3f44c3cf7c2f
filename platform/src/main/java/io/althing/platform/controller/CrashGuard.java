package io.althing.platform.controller;

import static io.althing.node.CrashNoteFile.RUNNING;
import static io.althing.node.CrashNoteFile.UNREPORTED;

import io.althing.node.CrashNoteFile;
import io.althing.node.CrashNoteFile.Work;
import io.althing.node.CrashNotes;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.Limit;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Keeps the controllers of one feature away from a stored object, such as a Deployment, whose
/// processing kills or hangs members.
///
/// Before the work on an object, the guard writes a [CrashNotes] note. If the next start finds that
/// note, it counts a *crash* in the key `althing/crashes/CONTROLLER/OBJECT MEMBER`, so that all
/// members know it. One crash proves little, because the process may have been killed for another
/// reason. After two, the object is *halted* until it changes. When the work on the object ends
/// without a crash, its counts are deleted.
///
/// The controllers' thread calls [#run], and another thread calls [#tick].
public final class CrashGuard {
    private static final System.Logger LOG = System.getLogger(CrashGuard.class.getName());
    private static final String PREFIX = PermissionSpace.CRASHES_PREFIX;
    private static final Pattern VALUE = Pattern.compile("version=(-?\\d{1,18}) crashes=(\\d{1,6})");

    @Limit(
            of = "crashes of members while a controller works on one object",
            per = Limit.Per.OWNER,
            beyond = "all members leave the object alone until it changes")
    private static final int CRASHES_MAX = 2;

    static final long STUCK_NANOS = 60_000_000_000L;

    /// The most time that one tick counts, so that a pause of the process does not look like stuck
    /// work. It is also the pause between two attempts to write a key.
    static final long TICK_NANOS_MAX = 1_000_000_000L;

    private static final int UNREPORTED_MAX = 1_000;

    private static final int NAME_CHARACTERS_MAX = 1_000;

    private final Member member;
    private final Executor blocking;

    /// Never used under the lock of this object, so that a hung disk blocks neither the timers'
    /// thread nor the apply thread.
    private final CrashNoteFile file;

    // The lock of this object guards all following fields.
    private final Map<String, Work> unreported = new LinkedHashMap<>();
    private @Nullable Work running;
    private long runningNanos;
    private boolean isStuck;
    private boolean isReporting;
    private long tickNanos;
    private long reportNanos;

    /// @param blocking runs the writes to the file that other threads than the controllers' need
    CrashGuard(Member member, String feature, @Nullable CrashNotes notes, Executor blocking, long nowNanos) {
        this.member = member;
        this.blocking = blocking;
        this.file = new CrashNoteFile(feature, notes);
        this.tickNanos = nowNanos;
        this.reportNanos = nowNanos;
        if (file.read(UNREPORTED) instanceof Work earlier) {
            unreported.put(earlier.name(), earlier);
        }
        if (file.read(RUNNING) instanceof Work work) {
            crashed(work, 1, "controller_interrupted", "the last run ended during this work");
            noteUnreported();
            file.write(RUNNING, () -> null);
        }
    }

    /// See [ControllerContext#workOn].
    <T> T run(String name, long version, Supplier<T> task) {
        var work = new Work(name.substring(0, Math.min(name.length(), NAME_CHARACTERS_MAX)), version, 0);
        Map<Bytes, Work> known = crashesOf(work.name());
        int crashes = known.values().stream().mapToInt(Work::crashes).sum();
        if (crashes >= CRASHES_MAX && known.values().stream().anyMatch(each -> each.version() == version)) {
            throw new ObjectHaltedException(work.name(), crashes);
        }
        // Write the note before the clock starts, so that a hung disk is not blamed on the object.
        file.write(RUNNING, () -> work);
        begin(work);
        boolean hasCrashed = false;
        try {
            return task.get();
        } catch (VirtualMachineError e) {
            hasCrashed = true;
            crashed(
                    work,
                    1,
                    "controller_crashed",
                    "this work has thrown " + e.getClass().getSimpleName());
            noteUnreported();
            throw e;
        } finally {
            boolean wasStuck = end();
            file.write(RUNNING, () -> null);
            if (!hasCrashed && (wasStuck || !known.isEmpty())) {
                forget(work.name());
                noteUnreported();
            }
        }
    }

    private synchronized void begin(Work work) {
        if (running != null) {
            throw new IllegalStateException("the work " + work.name() + " begins inside the work " + running.name());
        }
        running = work;
        runningNanos = 0;
    }

    /// Returns whether the work was reported as stuck.
    private synchronized boolean end() {
        running = null;
        boolean wasStuck = isStuck;
        if (wasStuck) {
            isStuck = false;
            member.condition().apply().stuckControllers.decrementAndGet();
        }
        return wasStuck;
    }

    private synchronized void forget(String name) {
        unreported.remove(name);
        member.write(new Command.DeleteRange(keysOf(name), false).onBehalfOf(ControllerContext.MEMBER), _ -> {});
    }

    private synchronized void crashed(Work work, int count, String event, String what) {
        Map<Bytes, Work> known = crashesOf(work.name());
        int own = count + (known.get(ownKey(work.name())) instanceof Work earlier ? earlier.crashes() : 0);
        int all = count + known.values().stream().mapToInt(Work::crashes).sum();
        if (unreported.size() < UNREPORTED_MAX) {
            unreported.put(work.name(), new Work(work.name(), work.version(), own));
        }
        LOG.log(
                Level.ERROR,
                "event=" + event + " work=\"" + work.name().replaceAll("[\\p{Cntrl}\"]", "?") + "\" crashes=" + all
                        + " note=\"" + what + "; " + (all < CRASHES_MAX ? "after another crash, " : "")
                        + "all members leave the object alone until it changes (docs/operate/troubleshooting.md)\"");
    }

    /// Returns the crashes of a work at all members, by their keys.
    private Map<Bytes, Work> crashesOf(String name) {
        Map<Bytes, Work> known = new LinkedHashMap<>();
        // Look here first. A crash leaves this map only after it is in its key.
        Work own = unreportedOf(name);
        for (KeyValue pair :
                member.store().rangeUnchecked(RangeQuery.of(keysOf(name))).pairs()) {
            Matcher parts = VALUE.matcher(pair.value().toString());
            if (parts.matches()) {
                known.put(pair.key(), new Work(name, Long.parseLong(parts.group(1)), Integer.parseInt(parts.group(2))));
            }
        }
        if (own != null) {
            known.put(ownKey(name), own);
        }
        return known;
    }

    private synchronized @Nullable Work unreportedOf(String name) {
        return unreported.get(name);
    }

    private static KeyRange keysOf(String name) {
        return KeyRange.prefix(Bytes.utf8(keyPrefix(name)));
    }

    private Bytes ownKey(String name) {
        return Bytes.utf8(keyPrefix(name) + Long.toHexString(member.status().memberId()));
    }

    private static String keyPrefix(String name) {
        return PREFIX + name.replace("%", "%25").replace(" ", "%20") + " ";
    }

    /// Detects work that hangs, and writes this member's crashes to their keys.
    synchronized void tick(long nowNanos) {
        runningNanos += Math.min(nowNanos - tickNanos, TICK_NANOS_MAX);
        tickNanos = nowNanos;
        if (running != null && !isStuck && runningNanos >= STUCK_NANOS) {
            isStuck = true;
            member.condition().apply().stuckControllers.incrementAndGet();
            crashed(running, CRASHES_MAX, "controller_stuck", "this work does not end, so restart this member");
            noteUnreportedLater();
        }
        if (!unreported.isEmpty() && !isReporting && nowNanos - reportNanos >= 0) {
            Work work = unreported.values().iterator().next();
            isReporting = true;
            Bytes value = Bytes.utf8("version=" + work.version() + " crashes=" + work.crashes());
            member.write(
                    new Command.Put(ownKey(work.name()), value, 0, false, false, false)
                            .onBehalfOf(ControllerContext.MEMBER),
                    outcome -> reported(work, outcome));
        }
    }

    private synchronized void reported(Work work, Outcome<CommandResult> outcome) {
        isReporting = false;
        if (outcome instanceof Outcome.Answered<CommandResult>(CommandResult.Put _)) {
            unreported.remove(work.name(), work);
            noteUnreportedLater();
        } else {
            reportNanos = tickNanos + TICK_NANOS_MAX;
        }
    }

    private void noteUnreported() {
        file.write(UNREPORTED, this::lastUnreported);
    }

    private void noteUnreportedLater() {
        try {
            blocking.execute(this::noteUnreported);
        } catch (RejectedExecutionException e) {
            // The key counts, and the note only bridges the time until the key is written.
            LOG.log(Level.DEBUG, "a crash note is not updated", e);
        }
    }

    private synchronized @Nullable Work lastUnreported() {
        return unreported.values().stream().reduce((_, later) -> later).orElse(null);
    }

    /// Closes the file. Call it on the controllers' thread.
    void close() {
        file.close();
    }
}
