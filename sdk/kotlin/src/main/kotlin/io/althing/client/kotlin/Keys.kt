package io.althing.client.kotlin

import io.althing.client.error.AlthingException
import io.althing.client.kv.Condition
import io.althing.client.kv.KeyValue
import io.althing.client.kv.Kv
import io.althing.client.kv.Transaction
import io.althing.client.watch.Watch
import io.althing.client.watch.WatchEvent
import io.althing.client.watch.WatchListener
import io.althing.client.watch.Watches
import kotlinx.coroutines.channels.awaitClose
import kotlinx.coroutines.channels.trySendBlocking
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.callbackFlow

/** Returns a key with its value, or null if the key does not exist. */
public suspend fun Kv.find(key: String): KeyValue? = get(key).awaitSuspending().orElse(null)

/**
 * Starts a conditional transaction, which you complete with `then` and `otherwise`. This is an alias for
 * `Transaction.when`, because `when` is a keyword in Kotlin.
 */
public fun transactionIf(vararg conditions: Condition): Transaction = Transaction.`when`(*conditions)

/**
 * Returns the events of a watch as a flow, in revision order. Each collector has its own watch, which
 * survives member failures and ends with the collector. A slow collector slows down the delivery from the
 * server.
 *
 * The flow fails if the cluster rejects the watch, or with [io.althing.client.error.CompactedException] if
 * events were missed.
 */
public fun Watches.events(watch: Watch): Flow<WatchEvent> = callbackFlow {
    val watcher = this@events.watch(
        watch,
        object : WatchListener {
            override fun onEvents(events: List<WatchEvent>) {
                for (event in events) {
                    if (trySendBlocking(event).isClosed) {
                        return
                    }
                }
            }

            override fun onEnd(failure: AlthingException) {
                close(failure)
            }
        },
    )
    awaitClose { watcher.close() }
}
