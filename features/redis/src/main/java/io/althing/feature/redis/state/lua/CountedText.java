package io.althing.feature.redis.state.lua;

/// Builds a string, and charges the script's step and memory limits for each piece before it is
/// appended.
final class CountedText {
    private final ScriptRun run;
    private final StringBuilder text = new StringBuilder();

    CountedText(ScriptRun run) {
        this.run = run;
    }

    CountedText add(String piece) {
        run.step(1);
        run.allocate(piece.length());
        text.append(piece);
        return this;
    }

    CountedText add(char c) {
        run.step(text.length() % 4 == 0 ? 1 : 0);
        run.allocate(1);
        text.append(c);
        return this;
    }

    int length() {
        return text.length();
    }

    String finish() {
        run.allocate(ScriptRun.STRING_BYTES);
        return text.toString();
    }
}
