package io.althing.client.kotlin

import io.althing.client.rpc.Answer
import kotlin.coroutines.resumeWithException
import kotlinx.coroutines.suspendCancellableCoroutine

/**
 * Suspends until the result is available, where [Answer.await] blocks. Fails with the same exceptions.
 *
 * Cancelling the coroutine withdraws the answer: a request for a lock is cancelled, and what it was granted
 * is released, even if the grant arrived at that moment. Other requests continue: a write may still take
 * effect.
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
