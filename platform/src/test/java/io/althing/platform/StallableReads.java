package io.althing.platform;

import io.althing.store.engine.Engine;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Lets a test stall one read of an engine, as a slow disk does.
public final class StallableReads {
    private final AtomicReference<@Nullable Stall> next = new AtomicReference<>();

    /// One stalled read. Closing it lets the read return.
    public static final class Stall implements AutoCloseable {
        private final String caller;
        private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

        private Stall(String caller) {
            this.caller = caller;
        }

        /// Waits until the read has begun.
        public void await() {
            begun.orTimeout(1, TimeUnit.MINUTES).join();
        }

        private boolean isCalledByCaller() {
            return StackWalker.getInstance()
                    .walk(frames ->
                            frames.anyMatch(frame -> frame.getClassName().endsWith("." + caller)));
        }

        @Override
        public void close() {
            ended.complete(true);
        }
    }

    Stall stallNext(String caller) {
        var stall = new Stall(caller);
        next.set(stall);
        return stall;
    }

    Engine around(Engine engine) {
        return (Engine) Proxy.newProxyInstance(
                Engine.class.getClassLoader(), new Class<?>[] {Engine.class}, (_, method, arguments) -> {
                    Object result;
                    try {
                        result = method.invoke(engine, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                    if (next.get() instanceof Stall stall
                            && stall.isCalledByCaller()
                            && next.compareAndSet(stall, null)) {
                        stall.begun.complete(true);
                        stall.ended.join();
                    }
                    return result;
                });
    }
}
