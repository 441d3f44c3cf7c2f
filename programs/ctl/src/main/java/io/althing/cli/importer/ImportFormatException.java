package io.althing.cli.importer;

/// The input has an invalid format. The message names the line.
public final class ImportFormatException extends Exception {
    private static final long serialVersionUID = 1;

    ImportFormatException(long line, String what) {
        super("line " + line + ": " + what);
    }
}
