package io.althing.chaos.report;

import io.althing.chaos.fault.FaultKind;
import java.util.ArrayList;
import java.util.List;

/// The events of a run as the driver observed them. Thread-safe.
public final class RunTimeline {
    private final long beganNanos;
    private final List<FaultRecord> faultRecords = new ArrayList<>();
    private final List<LeaderPeriod> leaderPeriods = new ArrayList<>();
    private final List<PausePeriod> pausePeriods = new ArrayList<>();
    private final List<String> findings = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();

    /// The record of one injected fault. Its start and end are in seconds since the start of the
    /// run.
    ///
    /// @param gapMillis the longest time without a successful write, from the start of the fault
    ///     until all members served again
    /// @param terms the number of terms that began during the fault
    /// @param backSeconds the time from the end of the fault until all members served again
    /// @param isOverlapped whether another fault overlapped this one, and so may have influenced
    ///     these values
    public record FaultRecord(
            FaultKind kind,
            String words,
            double beganSeconds,
            double endedSeconds,
            long gapMillis,
            long terms,
            double backSeconds,
            boolean isOverlapped) {}

    /// A period with one leader, which lasts until the next period begins.
    ///
    /// @param leader the index of the leader, or -1 if there was no leader
    public record LeaderPeriod(double fromSeconds, int leader, long term) {}

    /// A period in which the clients were paused, so that their responses could be checked.
    public record PausePeriod(double fromSeconds, double toSeconds) {}

    public RunTimeline(long beganNanos) {
        this.beganNanos = beganNanos;
    }

    public double seconds(long atNanos) {
        return (atNanos - beganNanos) / 1e9;
    }

    public synchronized void addFault(FaultRecord faultRecord) {
        faultRecords.add(faultRecord);
    }

    public synchronized void addPause(long fromNanos, long toNanos) {
        pausePeriods.add(new PausePeriod(seconds(fromNanos), seconds(toNanos)));
    }

    public synchronized void leaderObserved(long atNanos, int leader, long term) {
        boolean isNews = leaderPeriods.isEmpty()
                || leaderPeriods.getLast().leader() != leader
                || leaderPeriods.getLast().term() != term && leader >= 0;
        if (isNews) {
            leaderPeriods.add(new LeaderPeriod(seconds(atNanos), leader, term));
        }
    }

    /// Records a finding, such as a violated guarantee. A run with a finding fails.
    public synchronized void addFinding(long atNanos, String what) {
        findings.add(TimeLabels.clock(seconds(atNanos)) + "  " + what);
    }

    /// Records a message that says which kind of fault this machine cannot inject, and why.
    public synchronized void skipped(String what) {
        skipped.add(what);
    }

    public synchronized List<FaultRecord> faults() {
        return List.copyOf(faultRecords);
    }

    public synchronized List<LeaderPeriod> leaderPeriods() {
        return List.copyOf(leaderPeriods);
    }

    public synchronized List<PausePeriod> pauses() {
        return List.copyOf(pausePeriods);
    }

    public synchronized List<String> findings() {
        return List.copyOf(findings);
    }

    public synchronized List<String> skipped() {
        return List.copyOf(skipped);
    }
}
