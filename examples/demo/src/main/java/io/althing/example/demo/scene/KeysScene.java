package io.althing.example.demo.scene;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// Shopping carts are written in turn. Each acknowledged write must be there until it is replaced.
public final class KeysScene extends Scene {
    private static final int CARTS = 20;

    /// One key space. Keys have no slash at their beginning.
    public interface KeyClient {
        void put(String key, String value) throws Exception;

        Optional<String> get(String key) throws Exception;
    }

    private final KeyClient keys;
    private final String prefix;
    private volatile long written;
    private final AtomicLong lost = new AtomicLong();

    public KeysScene(KeyClient keys, String prefix) {
        this.keys = keys;
        this.prefix = prefix;
    }

    @Override
    public void step() throws Exception {
        long write = written;
        if (write >= CARTS) {
            verify(write - CARTS);
        }
        keys.put(key(write), value(write));
        verify(write);
        written = write + 1;
    }

    @Override
    public boolean settle() throws Exception {
        for (long write = Math.max(0, written - CARTS); write < written; write++) {
            verify(write);
        }
        return true;
    }

    /// An attempt to replace the value may have succeeded without a response.
    private void verify(long write) throws Exception {
        String found = keys.get(key(write)).orElse("nothing");
        if (!found.equals(value(write)) && !found.equals(value(write + CARTS))) {
            lost.incrementAndGet();
            check(false, key(write) + " has " + found + " instead of " + value(write));
        }
    }

    private String key(long write) {
        return prefix + "customer-" + (10 + write % CARTS);
    }

    private static String value(long write) {
        return "{\"change\": " + write + ", \"items\": " + (1 + write % 3) + "}";
    }

    @Override
    public String counts() {
        return written + " written and read back, " + lost + " lost";
    }
}
