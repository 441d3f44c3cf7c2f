package io.althing.platform.controller;

import io.althing.node.Member;
import io.althing.platform.controller.ControllerSpec.Placement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Runs controllers on one scheduler. It creates those of the leader when this member begins to lead,
/// and closes them when that term is over.
public final class ControllerGroup {
    static final long TERM_CHECK_NANOS = 100_000_000;
    private static final long NO_TERM = -1;

    /// Never changes after the start.
    final Map<String, ControllerCounts> counts = new LinkedHashMap<>();

    private final ControllerEnvironment environment;
    private final List<ControllerSpec> specs;

    private final AtomicBoolean isCheckPending = new AtomicBoolean();

    /// Written by the scheduler only.
    private volatile long term = NO_TERM;

    // Used by the scheduler only, as all fields below.
    private final List<ControlLoop> ofMember = new ArrayList<>();
    private final List<ControlLoop> ofLeader = new ArrayList<>();
    private boolean isClosed;

    private ControllerGroup(ControllerEnvironment environment, List<ControllerSpec> specs) {
        this.environment = environment;
        this.specs = List.copyOf(specs);
        specs.forEach(spec -> counts.put(spec.name(), new ControllerCounts()));
    }

    /// Starts a group that checks the term on its own scheduler. Any thread.
    public static ControllerGroup start(ControllerEnvironment environment, List<ControllerSpec> specs) {
        return start(environment, specs, ControllerGroup::checkTermRepeatedly);
    }

    /// Starts a group whose owner calls [#pollTerm], so that its thread sleeps while nothing changes. Any thread.
    static ControllerGroup startPolled(ControllerEnvironment environment, List<ControllerSpec> specs) {
        return start(environment, specs, ControllerGroup::checkTerm);
    }

    private static ControllerGroup start(
            ControllerEnvironment environment, List<ControllerSpec> specs, Consumer<ControllerGroup> check) {
        var group = new ControllerGroup(environment, specs);
        environment.scheduler().execute(() -> {
            group.begin(true, group.ofMember, () -> true);
            check.accept(group);
        });
        return group;
    }

    /// Wakes the scheduler if the group runs for another term than the status has. Any thread.
    void pollTerm(Member.MemberStatus status) {
        if (leadingTerm(status) != term && isCheckPending.compareAndSet(false, true)) {
            environment.scheduler().execute(() -> {
                isCheckPending.set(false);
                checkTerm();
            });
        }
    }

    private void begin(boolean isOfMember, List<ControlLoop> loops, BooleanSupplier isInTerm) {
        for (ControllerSpec spec : specs) {
            if ((spec.placement() == Placement.EVERY_MEMBER) == isOfMember) {
                loops.add(new ControlLoop(
                        spec,
                        environment,
                        counts.getOrDefault(spec.name(), new ControllerCounts()),
                        isOfMember ? 0 : term,
                        isInTerm));
                loops.getLast().wake();
            }
        }
    }

    /// Returns the term in which this member leads, as far as it knows.
    private long leadingTerm() {
        return leadingTerm(environment.member().status());
    }

    private static long leadingTerm(Member.MemberStatus status) {
        return status.leaderId() == status.memberId() ? status.term() : NO_TERM;
    }

    private void checkTerm() {
        if (isClosed) {
            return;
        }
        long current = leadingTerm();
        if (current != term) {
            end(ofLeader);
            term = current;
            if (current != NO_TERM) {
                begin(false, ofLeader, () -> leadingTerm() == current);
            }
        }
    }

    private void checkTermRepeatedly() {
        checkTerm();
        if (!isClosed) {
            environment.scheduler().schedule(TERM_CHECK_NANOS, this::checkTermRepeatedly);
        }
    }

    private static void end(List<ControlLoop> loops) {
        loops.forEach(ControlLoop::close);
        loops.clear();
    }

    /// Closes all controllers. Only on the scheduler.
    void close() {
        isClosed = true;
        end(ofLeader);
        end(ofMember);
    }
}
