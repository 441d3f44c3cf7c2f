package io.althing.format.hcl;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Collects errors in HCL files, so that a user sees all of them at once. Thread-safe.
public final class Diagnostics {
    private static final int MAX_ERRORS = 200;

    private final Set<Diagnostic> errors = new LinkedHashSet<>();

    /// Adds an error. Duplicates are ignored, and so are all errors after the first 200.
    public synchronized void error(Location at, String message) {
        if (errors.size() < MAX_ERRORS) {
            errors.add(new Diagnostic(at, message));
        }
    }

    /// Adds the errors of `other`.
    public void addAll(Diagnostics other) {
        other.all().forEach(error -> error(error.at(), error.message()));
    }

    /// Returns whether there is an error.
    public synchronized boolean hasErrors() {
        return !errors.isEmpty();
    }

    /// Returns the errors in the order in which they were found.
    public synchronized List<Diagnostic> all() {
        return List.copyOf(errors);
    }

    /// Throws [HclException] with all errors, if there are any.
    public void throwIfAny() {
        if (hasErrors()) {
            throw new HclException(all());
        }
    }
}
