package io.althing.format.hcl;

/// An error in a file.
public record Diagnostic(Location at, String message) {
    @Override
    public String toString() {
        return at + ": " + message;
    }
}
