package io.althing.format.bolt;

import java.io.IOException;

/// Thrown if a file is not a bbolt file, or is damaged. The message is one line that names the
/// file, the fault and, if known, the page.
public final class BoltException extends IOException {
    private static final long serialVersionUID = 1L;

    public BoltException(String message) {
        super(message);
    }
}
