package io.althing.compatibility.nacos;

import com.alibaba.nacos.api.PropertyKeyConst;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// A program that uses Nacos' client. It runs with classes of its own, so it shares only those of
/// the JDK with the test.
abstract class ClientProgram implements BiConsumer<String, Runnable> {
    static final long TIMEOUT_MILLIS = 30_000;
    private static final long SECONDS_MAX = 60;

    @Override
    public final void accept(String addresses, Runnable event) {
        try {
            run(addresses, event);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /// @param addresses of the members
    /// @param event what the program may make happen to the cluster
    abstract void run(String addresses, Runnable event) throws Exception;

    /// Settings of a client that waits longer than usual: tests run on busy machines.
    static Properties settings(String addresses) {
        var settings = new Properties();
        settings.put(PropertyKeyConst.SERVER_ADDR, addresses);
        for (String timeout : List.of(
                "server.check.timeout", "timeout", "health.timeout", "channel.capability.negotiation.timeout")) {
            settings.put("nacos.remote.client.grpc." + timeout, Long.toString(TIMEOUT_MILLIS));
        }
        return settings;
    }

    static void check(Object found, Object expected) {
        if (!Objects.equals(found, expected)) {
            throw new AssertionError("found " + found + " instead of " + expected);
        }
    }

    /// Waits for a value, and drops those before it.
    static <T> T await(BlockingQueue<T> values, Predicate<T> wanted) throws InterruptedException {
        T last = null;
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
        while (System.nanoTime() - endNanos < 0) {
            T value = values.poll(SECONDS_MAX, TimeUnit.SECONDS);
            if (value != null && wanted.test(value)) {
                return value;
            }
            last = value == null ? last : value;
        }
        throw new AssertionError("not seen in time; the last value was " + last);
    }
}
