package io.althing.example.demo.scene;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// Writes shopping carts to keys in rotation. It checks that each acknowledged write can be read
/// until it is overwritten.
public final class KeysScene extends Scene {
    private static final int CARTS = 20;

    /// A client that reads and writes keys. Keys do not begin with a slash.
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

    /// Checks that a key has the value of the given write. The next value for that key is also
    /// accepted, because a write may have succeeded although its response was lost.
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
