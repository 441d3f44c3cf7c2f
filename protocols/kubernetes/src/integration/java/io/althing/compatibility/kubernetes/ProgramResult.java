package io.althing.compatibility.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

/// How a program has ended.
public record ProgramResult(int exitCode, String out, String err) {
    /// Returns the output without surrounding white space, and fails unless the program has succeeded.
    public String ok() {
        assertThat(exitCode).as("exit code; output:\n%s%s", out, err).isZero();
        return out.strip();
    }

    /// Returns the error output, and fails if the program has succeeded.
    public String failed() {
        assertThat(exitCode).as("exit code; output:\n%s%s", out, err).isNotZero();
        return err.strip();
    }
}
