package io.althing.format.hcl;

/// A place in a file. Lines and columns start at 1.
public record Location(String file, int line, int column) {
    @Override
    public String toString() {
        return file + ":" + line + ":" + column;
    }
}
