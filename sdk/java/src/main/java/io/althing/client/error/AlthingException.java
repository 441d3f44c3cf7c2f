package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// The root of all exceptions of this SDK, except [IllegalArgumentException] and
/// [IllegalStateException], which report mistakes in the calling code.
///
/// For a write, all but three subtypes mean that it had **no** effect. [UnknownOutcomeException]
/// and [CallInterruptedException] mean that it may have had one, and the message of
/// [ClientClosedException] says whether it may.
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
