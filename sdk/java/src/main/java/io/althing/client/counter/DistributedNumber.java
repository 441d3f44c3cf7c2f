package io.althing.client.counter;

import io.althing.api.v1.AwaitCounterRequest;
import io.althing.api.v1.ChangeCounterRequest;
import io.althing.api.v1.ChangeCounterResponse;
import io.althing.api.v1.CounterChange;
import io.althing.api.v1.CountersGrpc;
import io.althing.api.v1.GetCounterRequest;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.function.Function;

/// A 64-bit counter that all clients share. Its initial value is 0, and all clients see its changes
/// in the same order. Thread-safe.
///
/// Each change is applied exactly once. If a response is lost, the client retries the change with
/// the same request id. The cluster recognises the retry for at least two minutes. At feature
/// level 1, it does so only until 64 other changes have followed the original.
///
/// A change whose result does not fit into 64 bits fails with [InvalidRequestException].
public final class DistributedNumber {
    /// Generates request ids, which must differ between processes.
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Rpc rpc;
    private final String name;

    public DistributedNumber(Rpc rpc, String name) {
        this.rpc = rpc;
        this.name = name;
    }

    /// Reads the current value.
    public Answer<Long> get() {
        GetCounterRequest request = GetCounterRequest.newBuilder().setName(name).build();
        return rpc.read(CountersGrpc.getGetMethod(), request, answer -> answer.getNumber());
    }

    /// Adds `delta`, and completes with the result.
    public Answer<Long> add(long delta) {
        return change(CounterChange.ADD, delta, 0, ChangeCounterResponse::getAfter);
    }

    /// Advances the counter by one, and completes with the next number of the sequence. See
    /// [#advance].
    public Answer<Long> increment() {
        return advance(1);
    }

    /// Reserves the next `count` numbers, and completes with the last of them. No number is issued
    /// twice: after a standby was promoted with a loss of writes, the counter skips far ahead. Use
    /// [#add] for a quantity, which must not do that.
    public Answer<Long> advance(long count) {
        return change(CounterChange.ADVANCE, count, 0, ChangeCounterResponse::getAfter);
    }

    /// Sets the counter, and completes with its previous value.
    public Answer<Long> set(long number) {
        return change(CounterChange.SET, number, 0, ChangeCounterResponse::getBefore);
    }

    /// Sets the counter if it equals `expected`, and completes with whether it did.
    public Answer<Boolean> compareAndSet(long expected, long number) {
        return change(CounterChange.COMPARE_AND_SET, number, expected, ChangeCounterResponse::getChanged);
    }

    /// Subtracts `delta`, but stops at zero, and completes with the result.
    Answer<Long> countDown(long delta) {
        return change(CounterChange.COUNT_DOWN, delta, 0, ChangeCounterResponse::getAfter);
    }

    /// Waits until the counter is at most `number`; completes with false on timeout.
    Answer<Boolean> atMost(long number, Duration wait) {
        boolean isForever = wait.compareTo(Rpc.FOREVER) >= 0;
        AwaitCounterRequest request = AwaitCounterRequest.newBuilder()
                .setName(name)
                .setAtMost(number)
                .setWaitMillis(isForever ? -1 : wait.toMillis())
                .build();
        Rpc waitingRpc = rpc.waiting(isForever ? Rpc.FOREVER : wait.plus(rpc.timeout()));
        return waitingRpc.call(CountersGrpc.getAwaitMethod(), request, RetryMode.READ, answer -> answer.getReached());
    }

    private <T> Answer<T> change(
            CounterChange change, long operand, long expected, Function<ChangeCounterResponse, T> decode) {
        ChangeCounterRequest request = ChangeCounterRequest.newBuilder()
                .setName(name)
                .setRequest(RANDOM.nextLong() | 1)
                .setChange(change)
                .setOperand(operand)
                .setExpected(expected)
                .build();
        return rpc.idempotent(CountersGrpc.getChangeMethod(), request, decode);
    }
}
