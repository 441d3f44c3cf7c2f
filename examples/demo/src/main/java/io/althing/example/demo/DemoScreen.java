package io.althing.example.demo;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/// Prints the demo's output and reads its key presses. On a terminal, a status table is redrawn
/// below the printed lines. Otherwise the table is printed every ten seconds. Thread-safe.
final class DemoScreen {
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    /// Turns line wrapping off. To erase the table, its lines are counted, and wrapped lines would
    /// break that count.
    private static final String NO_WRAP = "\u001b[?7l";

    private static final String WRAP = "\u001b[?7h";

    @SuppressWarnings("InlineFormatString") // The script is too long to be inline.
    private static final String UP_AND_CLEAR = "\r\u001b[%dA\u001b[J";

    private final PrintStream out;
    private final boolean isTerminal;
    private final long startNanos = System.nanoTime();
    private long loggedNanos = startNanos;
    private List<String> drawn = List.of();
    private String terminalSettings = "";
    private boolean isClosed;

    DemoScreen(PrintStream out, boolean isTerminal) {
        this.out = out;
        this.isTerminal = isTerminal;
    }

    boolean isTerminal() {
        return isTerminal;
    }

    /// Passes each key that the user presses to `keys`, without waiting for Enter. Does nothing
    /// without a terminal.
    synchronized void readKeys(IntConsumer keys) {
        if (!isTerminal || isClosed) {
            return;
        }
        terminalSettings = stty("-g");
        stty("-icanon", "-echo", "min", "1");
        Thread.ofPlatform().name("keys").daemon().start(() -> {
            try {
                for (int key = System.in.read(); key >= 0; key = System.in.read()) {
                    keys.accept(key);
                }
            } catch (IOException _) {
                // The terminal was closed. The hangup signal that this causes ends the demo.
            }
        });
    }

    /// Runs `stty` and returns its output. If `stty` is missing, returns an empty string; the user
    /// must then press Enter after each key.
    private static String stty(String... arguments) {
        List<String> command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(arguments));
        try {
            Process stty = new ProcessBuilder(command)
                    .redirectInput(ProcessBuilder.Redirect.INHERIT)
                    .start();
            return stty.inputReader().readAllAsString().strip();
        } catch (IOException _) {
            return "";
        }
    }

    /// Prints a permanent line above the table.
    synchronized void print(String line) {
        if (!isClosed) {
            out.print(erased() + line + "\n" + text(drawn));
            out.flush();
        }
    }

    /// Prints a line with the time since the demo's start.
    void event(String line) {
        long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
        print("%d:%02d  %s".formatted(seconds / 60, seconds % 60, line));
    }

    synchronized void show(List<String> table) {
        if (isClosed) {
            return;
        }
        if (isTerminal) {
            out.print(erased() + text(table));
            out.flush();
            drawn = table;
        } else if (System.nanoTime() - loggedNanos >= LOG_INTERVAL.toNanos()) {
            loggedNanos = System.nanoTime();
            table.forEach(out::println);
        }
    }

    /// Prints the table permanently, and stops redrawing the previous table.
    synchronized void keep(List<String> table) {
        out.print(erased());
        drawn = List.of();
        table.forEach(this::print);
    }

    private String erased() {
        return drawn.isEmpty() ? "" : UP_AND_CLEAR.formatted(drawn.size());
    }

    private static String text(List<String> table) {
        return table.isEmpty() ? "" : NO_WRAP + String.join("\n", table) + "\n" + WRAP;
    }

    /// Restores the terminal's settings. Nothing is printed after this call.
    synchronized void close() {
        isClosed = true;
        if (!terminalSettings.isEmpty()) {
            stty(terminalSettings);
        }
    }
}
