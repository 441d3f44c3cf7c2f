package io.althing.client.kotlin

import io.althing.client.rpc.Answer
import kotlin.coroutines.resumeWithException
import kotlinx.coroutines.suspendCancellableCoroutine

/**
 * Suspends until the result is available. This is the non-blocking form of [Answer.await], and throws the
 * same exceptions.
 *
 * Cancelling the coroutine cancels a request for a lock, and releases the lock if it was granted at that
 * moment. Other requests keep running, so a write may still take effect.
 */
public suspend fun <T : Any> Answer<T>.awaitSuspending(): T = suspendCancellableCoroutine { waiting ->
    waiting.invokeOnCancellation { abandon() }
    directly { value, failure ->
        if (value != null) {
            waiting.resume(value) { _, _, _ -> abandon() }
        } else {
            waiting.resumeWithException(failure ?: IllegalStateException("an answer has either a value or a failure"))
        }
    }
}
