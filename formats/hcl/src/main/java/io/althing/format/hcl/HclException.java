package io.althing.format.hcl;

import java.util.List;
import java.util.stream.Collectors;

/// Errors in files. The message has one line for each: `file:line:column: cause`.
public final class HclException extends RuntimeException {
    private final List<Diagnostic> diagnostics;

    /// Makes the exception from at least one error.
    public HclException(List<Diagnostic> diagnostics) {
        super(diagnostics.stream().map(Diagnostic::toString).collect(Collectors.joining("\n")));
        this.diagnostics = List.copyOf(diagnostics);
    }

    /// Returns the errors.
    public List<Diagnostic> diagnostics() {
        return diagnostics;
    }
}
