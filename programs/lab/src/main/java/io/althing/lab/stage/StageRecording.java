package io.althing.lab.stage;

import java.util.List;

/// Everything that happened in one run of a model, for the page to replay. Each list is sorted by
/// time. Times are virtual milliseconds.
public record StageRecording(
        StageModel.Layout layout,
        List<Flight> messages,
        List<Look> views,
        List<Note> notes,
        List<Tally> tallies,
        List<Grid> grids) {
    /// A message that one node sent to another.
    ///
    /// @param kind `round`, `reply` or `background`
    public record Flight(int from, int to, int sent, int arrives, boolean isLost, String kind, String label) {}

    /// The state of a node from the time `at` on.
    ///
    /// @param status `up`, `paused` or `down`
    public record Look(int at, int node, String status, StageNode.View view) {}

    /// An event that the page lists.
    ///
    /// @param text the name of a display text with the placeholders `{0}`, `{1}` and so on. The
    ///     names for broken invariants begin with `violation.`
    /// @param values the values for the placeholders
    public record Note(int at, int node, String text, List<String> values) {
        public boolean isViolation() {
            return text.startsWith("violation.");
        }
    }

    /// The numbers of messages, rounds and background messages from the start of the run until
    /// `at`.
    public record Tally(int at, int messages, int rounds, int background) {}

    public record Grid(int at, String cells) {}
}
