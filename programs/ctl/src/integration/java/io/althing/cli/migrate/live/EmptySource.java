package io.althing.cli.migrate.live;

import com.google.protobuf.ByteString;
import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.engine.ClusterCalls;
import io.althing.cli.migrate.engine.Findings;
import io.althing.cli.migrate.engine.Follower;
import io.althing.cli.migrate.engine.Ledger;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.engine.NameFeed;
import io.althing.cli.migrate.engine.Replication;
import io.althing.cli.terminal.Terminal;
import io.althing.client.migration.Migrations;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A source without items that can be closed. Tests override the call that they need to control.
class EmptySource implements MigrationSource, NameFeed {
    private static final PrintStream SILENT = new PrintStream(OutputStream.nullOutputStream());

    private String marks = "";

    @Override
    public ByteString planLock() {
        return ByteString.copyFromUtf8("plan");
    }

    @Override
    public Scan scan() {
        return List::of;
    }

    @Override
    public List<MigrationItem> read(List<ByteString> names) {
        return List.of();
    }

    @Override
    public List<ByteString> write(List<MigrationItem> items, long numberMax, Guard guard) {
        return List.of();
    }

    @Override
    public long number() {
        return 0;
    }

    @Override
    public long advancePast(long number) {
        return 0;
    }

    @Override
    public NameFeed changes(long position) {
        return this;
    }

    @Override
    public boolean isResumed() {
        return false;
    }

    @Override
    public Set<ByteString> take(boolean isComplete) {
        return Set.of();
    }

    @Override
    public long position() {
        return 0;
    }

    @Override
    public void release(List<MigrationItem> items) {}

    @Override
    public synchronized String mark() {
        return marks;
    }

    @Override
    public synchronized void replaceMark(String expected, String next) throws IOException {
        if (!marks.equals(expected)) {
            throw new IOException("another mark");
        }
        marks = next;
    }

    Follower follower(Migrations calls, Migration migration, String name) {
        var ledger = new Ledger(
                ClusterCalls.of(calls),
                migration,
                new FollowerProcess(
                        new CommonOptions(new Terminal(InputStream.nullInputStream(), SILENT, SILENT, Map.of(), null)),
                        migration),
                name);
        return new Follower(ledger, new Replication(ledger, this));
    }

    @Override
    public void check(Findings findings) {}

    @Override
    public void inspect(MigrationItem item, Findings findings) {}

    @Override
    public void leave() {}

    @Override
    public void close() {}
}
