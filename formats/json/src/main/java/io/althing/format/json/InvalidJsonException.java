package io.althing.format.json;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonLocation;
import java.io.IOException;

/// Reports that a text is not JSON, or that a value does not have the expected type.
public final class InvalidJsonException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    public InvalidJsonException(String message) {
        super(message);
    }

    public InvalidJsonException(IOException cause) {
        super(reason(cause), cause);
    }

    private static String reason(IOException cause) {
        return cause instanceof JacksonException e && e.getLocation() instanceof JsonLocation at
                ? e.getOriginalMessage() + " at line " + at.getLineNr() + " column " + at.getColumnNr()
                : String.valueOf(cause.getMessage());
    }
}
