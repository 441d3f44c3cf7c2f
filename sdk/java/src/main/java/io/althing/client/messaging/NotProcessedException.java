package io.althing.client.messaging;

/// Tells a consumer that a step has failed for a reason other than its handler, such as conflicts or
/// an unavailable cluster. The consumer then returns the message to its group, which costs no
/// attempt. Applications do not use this class.
public final class NotProcessedException extends Exception {
    private static final long serialVersionUID = 1;

    public NotProcessedException(Throwable cause) {
        super(cause);
    }
}
