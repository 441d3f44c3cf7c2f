package io.althing.platform.program;

import io.althing.platform.scope.WorkScope;
import io.althing.store.data.Limit;

/// The work budget for the client-supplied programs of one request, such as filters and regular
/// expressions. A step costs about as much as comparing one character. Using up the default budget
/// can take a second, so do such work on a read thread, not on an event loop. Not thread-safe.
public final class Steps {
    @Limit(
            of = "steps of the filter, regular expressions, template or JSON Schema of one request",
            per = Limit.Per.REQUEST)
    public static final long MAX = 50_000_000;

    private final String program;
    private long left;

    /// Creates a budget of [#MAX] steps.
    ///
    /// @param program names the program in the error message, such as "the filter"
    public Steps(String program) {
        this(program, MAX);
    }

    /// Creates a budget of `max` steps. Use a low limit for work on a thread that others share.
    public Steps(String program, long max) {
        this.program = program;
        this.left = max;
    }

    /// Charges steps to the budget. Call this before doing the work.
    ///
    /// @throws ProgramException if the budget is exceeded
    public void charge(long steps) {
        left -= steps;
        if (left < 0) {
            throw new ProgramException(program + " takes too long: write a simpler one, or apply it to less data");
        }
        WorkScope.steps(Math.clamp(steps, 0, Integer.MAX_VALUE));
    }

    /// Returns steps to the budget that were charged for a worst case which did not occur.
    void refund(long steps) {
        left += steps;
    }
}
