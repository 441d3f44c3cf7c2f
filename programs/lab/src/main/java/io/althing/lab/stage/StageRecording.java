package io.althing.lab.stage;

import java.util.List;

/// All that happened in a run, in the order of time. Times are virtual milliseconds.
public record StageRecording(
        StageModel.Layout layout,
        List<Flight> messages,
        List<Look> views,
        List<Note> notes,
        List<Tally> tallies,
        List<Grid> grids) {
    /// @param kind `round`, `reply` or `background`
    public record Flight(int from, int to, int sent, int arrives, boolean isLost, String kind, String label) {}

    /// @param status `up`, `paused` or `down`
    public record Look(int at, int node, String status, StageNode.View view) {}

    /// @param text names a text with the placeholders `{0}`, `{1}` and so on. Broken invariants begin with `violation.`
    public record Note(int at, int node, String text, List<String> values) {
        public boolean isViolation() {
            return text.startsWith("violation.");
        }
    }

    /// The counts since the start.
    public record Tally(int at, int messages, int rounds, int background) {}

    public record Grid(int at, String cells) {}
}
