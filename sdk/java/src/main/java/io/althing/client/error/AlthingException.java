package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// The base class of the SDK's exceptions. Mistakes in the calling code are reported as
/// [IllegalArgumentException] or [IllegalStateException] instead.
///
/// A write that fails has had **no** effect, with three exceptions. After [UnknownOutcomeException]
/// or [CallInterruptedException], it may have taken effect. After [ClientClosedException], the
/// message says whether it may have.
public abstract sealed class AlthingException extends RuntimeException
        permits UnavailableException,
                UnknownOutcomeException,
                InvalidRequestException,
                NotFoundException,
                CompactedException,
                AuthenticationException,
                AccessDeniedException,
                OverloadedException,
                QuotaExceededException,
                RefusedException,
                ConflictException,
                ClientClosedException,
                SessionLostException,
                NotHeldException,
                StaleTokenException,
                ClockException,
                WorkerNumberException,
                CallInterruptedException {
    private static final long serialVersionUID = 1;

    AlthingException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
