package io.althing.client.kotlin

import io.althing.client.coordination.DistributedLock
import io.althing.client.coordination.Election
import io.althing.client.coordination.Grant
import io.althing.client.coordination.Loss
import io.althing.client.coordination.Session
import io.althing.client.error.AlthingException
import io.althing.client.error.SessionLostException
import io.althing.client.kv.Bytes
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.launch
import kotlinx.coroutines.withContext

/**
 * Returns a view that holds the lock in the given session instead of the default session. This is an alias
 * for `DistributedLock.in`, because `in` is a keyword in Kotlin.
 */
public fun DistributedLock.within(session: Session): DistributedLock = `in`(session)

/**
 * Waits for the lock, runs [block] while it is held, and releases it, whether the block ends, fails or is
 * cancelled.
 *
 * If the lock is lost meanwhile, the block is cancelled and this fails with [SessionLostException]. The loss
 * may be detected late: let the protected resource refuse smaller [Grant.token]s.
 */
public suspend fun <T> DistributedLock.withLock(block: suspend CoroutineScope.(Grant) -> T): T =
    acquire().awaitSuspending().during(block)

/**
 * Waits until this candidate leads, runs [block], and then resigns. Cancellation and a lost leadership are
 * handled as in [withLock].
 */
public suspend fun <T> Election.lead(value: String, block: suspend CoroutineScope.(Grant) -> T): T =
    campaign(Bytes.of(value)).awaitSuspending().grant().during(block)

private suspend fun <T> Grant.during(block: suspend CoroutineScope.(Grant) -> T): T {
    val lost = CompletableDeferred<Loss>()
    whenLost { lost.complete(it) }
    try {
        return coroutineScope {
            val watch = launch {
                val why = lost.await()
                throw SessionLostException("${names()} was lost while it was in use: $why", null)
            }
            try {
                block(this@during)
            } finally {
                watch.cancel()
            }
        }
    } finally {
        withContext(NonCancellable) { releaseHeld() }
    }
}

/** Releases the grant and ignores failures: either it is already lost, or the client keeps retrying. */
private suspend fun Grant.releaseHeld() {
    try {
        release().awaitSuspending()
    } catch (_: AlthingException) {
        return
    }
}
