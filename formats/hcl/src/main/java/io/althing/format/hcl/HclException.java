package io.althing.format.hcl;

import java.util.List;
import java.util.stream.Collectors;

/// Reports one or more errors in HCL files. The message has one line for each error, in the form
/// `file:line:column: cause`.
public final class HclException extends RuntimeException {
    private final List<Diagnostic> diagnostics;

    /// Creates the exception. The list must have at least one error.
    public HclException(List<Diagnostic> diagnostics) {
        super(diagnostics.stream().map(Diagnostic::toString).collect(Collectors.joining("\n")));
        this.diagnostics = List.copyOf(diagnostics);
    }

    public List<Diagnostic> diagnostics() {
        return diagnostics;
    }
}
