package io.althing.platform.program;

import io.althing.store.data.Limit;

/// Counts the work that the programs of one request do, and ends it at a limit. A step is about as much as comparing
/// one character. All steps can take a second, so they belong on a thread for reads, not on an event loop. One thread.
public final class Steps {
    @Limit(of = "steps of the filter, regular expressions, template or JSON Schema of one request")
    public static final long MAX = 50_000_000;

    private final String program;
    private long left;

    /// @param program the subject of the error, such as "the filter"
    public Steps(String program) {
        this(program, MAX);
    }

    /// For work on a thread that others share, which needs a lower limit.
    public Steps(String program, long max) {
        this.program = program;
        this.left = max;
    }

    /// Counts work before it is done.
    ///
    /// @throws ProgramException if the limit is reached
    public void charge(long steps) {
        left -= steps;
        if (left < 0) {
            throw new ProgramException(program + " takes too long: write a simpler one, or apply it to less data");
        }
    }

    /// Takes back steps that were charged for the worst case.
    void refund(long steps) {
        left += steps;
    }
}
