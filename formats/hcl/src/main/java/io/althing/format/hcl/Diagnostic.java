package io.althing.format.hcl;

/// One error in an HCL file, with its location.
public record Diagnostic(Location at, String message) {
    @Override
    public String toString() {
        return at + ": " + message;
    }
}
