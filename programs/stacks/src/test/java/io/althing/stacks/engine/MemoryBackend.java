package io.althing.stacks.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.stacks.state.StackBackend;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// A backend in memory that can lose its client.
final class MemoryBackend implements StackBackend {
    private final List<byte[]> entries = new ArrayList<>();
    private byte[] stored = new byte[0];
    final Map<String, byte[]> others = new ConcurrentHashMap<>();
    volatile boolean isLocked;

    /// Runs before and after each write, and may throw.
    volatile Runnable fault = () -> {};

    @Override
    public synchronized Contents read() {
        byte[] state = stored;
        List<byte[]> journal = List.copyOf(entries);
        return new Contents() {
            @Override
            public byte[] state() {
                return state;
            }

            @Override
            public List<byte[]> journal() {
                return journal;
            }
        };
    }

    @Override
    public Optional<byte[]> readOther(String name) {
        return Optional.ofNullable(others.get(name));
    }

    private synchronized void change(Runnable change) {
        fault.run();
        change.run();
        fault.run();
    }

    @Override
    public Writer lock(String operation) {
        assertThat(isLocked).isFalse();
        isLocked = true;
        return new Writer() {
            @Override
            public void append(byte[] entry) {
                change(() -> entries.add(entry));
            }

            @Override
            public void write(byte[] state, boolean clearsJournal) {
                change(() -> {
                    stored = state;
                    entries.removeIf(_ -> clearsJournal);
                });
            }

            @Override
            public void close() {
                isLocked = false;
            }
        };
    }
}
