package io.althing.platform.state;

/// Thrown to end an operation or a read with a [Refusal]. Any changes that the operation has made
/// are rolled back.
public final class RefusalException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Refusal refusal;

    public RefusalException(Refusal refusal) {
        super(refusal.message(), null, false, false);
        this.refusal = refusal;
    }

    public Refusal refusal() {
        return refusal;
    }
}
