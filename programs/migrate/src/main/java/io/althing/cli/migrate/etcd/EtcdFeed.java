package io.althing.cli.migrate.etcd;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.althing.cli.migrate.engine.NameFeed;
import io.althing.cli.migrate.engine.Waits;
import io.althing.client.Althing;
import io.althing.client.error.AlthingException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Keys;
import io.althing.client.watch.Watch;
import io.althing.client.watch.WatchEvent;
import io.althing.client.watch.WatchListener;
import io.althing.client.watch.Watcher;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// The changes of etcd. It watches all keys, whatever the prefix, because then every revision has
/// an event. So the feed knows exactly when it has reached a revision, and notices a gap. The
/// progress notifications of etcd 3.4 and 3.5 can overtake events, and would prove neither.
final class EtcdFeed implements NameFeed, WatchListener {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// Reads etcd's current revision.
    interface Revision {
        long read() throws IOException;
    }

    private final Predicate<Bytes> isCopied;
    private final Revision current;
    private final boolean isResumed;
    private final Watcher watcher;
    private long position;

    @GuardedBy("this")
    private Set<ByteString> names = new HashSet<>();

    @GuardedBy("this")
    private long delivered;

    @GuardedBy("this")
    private String loss = "";

    EtcdFeed(Althing etcd, Predicate<Bytes> isCopied, Revision current, long from) throws IOException {
        long now = current.read();
        this.isCopied = isCopied;
        this.current = current;
        this.isResumed = from > 0 && from <= now;
        this.position = isResumed ? from : now;
        this.delivered = position;
        this.watcher = etcd.watches().watch(Watch.of(Keys.all()).since(position + 1), this);
    }

    @Override
    public synchronized void onEvents(List<WatchEvent> events) {
        for (WatchEvent event : events) {
            if (event.revision() > delivered + 1 || names.size() >= NAMES_MAX) {
                loss = "the watch of etcd has skipped revisions, or has too many changes";
            } else if (isCopied.test(event.key())) {
                names.add(event.key().toByteString());
            }
            delivered = event.revision();
        }
        notifyAll();
    }

    @Override
    public synchronized void onEnd(AlthingException failure) {
        loss = "the watch of etcd has ended: " + failure.getMessage();
        notifyAll();
    }

    @Override
    public boolean isResumed() {
        return isResumed;
    }

    @Override
    public Set<ByteString> take(boolean isComplete) throws IOException {
        long wanted = isComplete ? current.read() : 0;
        if (isComplete && wanted < position) {
            throw new Lost("the revision of etcd has gone back");
        }
        return takeThrough(wanted);
    }

    private synchronized Set<ByteString> takeThrough(long revision) throws IOException {
        long began = System.nanoTime();
        while (delivered < revision && loss.isEmpty()) {
            long before = delivered;
            try {
                wait(100);
            } catch (InterruptedException _) {
                throw Waits.interrupted();
            }
            began = delivered > before ? System.nanoTime() : began;
            if (Waits.hasPassed(TIMEOUT, began)) {
                loss = "the watch of etcd does not reach the revision " + revision;
            }
        }
        if (!loss.isEmpty()) {
            throw new Lost(loss);
        }
        Set<ByteString> taken = names;
        names = new HashSet<>();
        position = delivered;
        return taken;
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public void close() {
        watcher.close();
    }
}
