package io.althing.simulation.command;

import io.althing.simulation.run.TraceListener;
import java.io.PrintStream;
import java.util.Locale;

/// Prints the events of a run, one per line: time, source, description.
public record TracePrinter(PrintStream out, boolean withMessages, boolean isColoured) implements TraceListener {
    private static final String RED = "\u001b[31m";
    private static final String GREEN = "\u001b[32m";
    private static final String BOLD_GREEN = "\u001b[1;32m";
    private static final String CYAN = "\u001b[36m";
    private static final String DIM = "\u001b[2m";
    private static final String END = "\u001b[0m";

    @Override
    public void onEvent(long atNanos, TraceKind traceKind, String who, String what) {
        if (traceKind == TraceKind.MESSAGE && !withMessages) {
            return;
        }
        String colour = switch (traceKind) {
            case FAULT -> RED;
            case MEMBER -> what.startsWith("LEADS") ? BOLD_GREEN : GREEN;
            case CLIENT -> CYAN;
            case MESSAGE -> DIM;
        };
        String line = String.format(Locale.ROOT, "%9.4f s  %-9s %s", atNanos / 1e9, who, what);
        out.println(isColoured ? colour + line + END : line);
    }
}
