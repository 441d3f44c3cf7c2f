package io.althing.client.suite;

/// What a scripted callback does. `sdk/suite/README.md` describes the steps.
///
/// @param gate the file for which the callback waits; empty if it does not wait
record Script(String id, String ending, String gate) {
    static Script parse(String text) {
        String[] parts = text.split("\\.", -1);
        return new Script(parts[0], parts[1], parts.length > 2 ? parts[2] : "");
    }

    /// Returns a script that succeeds at once.
    static Script good(String id) {
        return new Script(id, "return", "");
    }

    Script after(String file) {
        return new Script(id, ending, file);
    }

    @Override
    public String toString() {
        return id + "." + ending + (gate.isEmpty() ? "" : "." + gate);
    }
}
