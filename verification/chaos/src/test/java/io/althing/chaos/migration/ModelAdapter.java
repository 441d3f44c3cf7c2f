package io.althing.chaos.migration;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.engine.Findings;
import io.althing.cli.migrate.engine.Items;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.engine.NameFeed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One follower's adapter for the [SourceModel]. It does what the adapter for etcd does.
final class ModelAdapter implements MigrationSource {
    private final SourceModel model;
    private final SimulatedFollower follower;

    /// Whether a feed can continue from a position, as etcd's can and Consul's cannot.
    private final boolean resumes;

    private int life;
    private long seen;
    private String ownMarks = "";

    ModelAdapter(SourceModel model, SimulatedFollower follower, boolean resumes) {
        this.model = model;
        this.follower = follower;
        this.resumes = resumes;
        this.life = model.life;
    }

    /// Sends a request, which fails if it returns null.
    private <T> T call(boolean canBeLate, Supplier<@Nullable T> request) throws IOException {
        T result = follower.send(canBeLate, () -> {
            if (!model.isUp || life != model.life) {
                return null;
            }
            T done = request.get();
            seen = model.revision;
            return done;
        });
        if (result == null) {
            life = model.life;
            throw new IOException("the source has failed or refused a request");
        }
        return result;
    }

    private void fenced(Runnable write) throws IOException {
        String marks = ownMarks;
        call(true, () -> {
            if (!model.marks.equals(marks)) {
                return null;
            }
            write.run();
            return true;
        });
    }

    private MigrationItem item(ByteString name) {
        return model.get(name.toStringUtf8()) instanceof Side.Entry entry
                ? MigrationItem.newBuilder()
                        .setName(name)
                        .setValue(ByteString.copyFromUtf8(entry.value()))
                        .setVersion(entry.version())
                        .setHold(
                                entry.lease() == 0
                                        ? MigrationItem.Hold.FREE
                                        : entry.lease() == SourceModel.STAND_IN_LEASE
                                                ? MigrationItem.Hold.STAND_IN
                                                : MigrationItem.Hold.OWNED)
                        .build()
                : Items.absent(name);
    }

    @Override
    public Scan scan() {
        String[] after = {""};
        return () -> {
            List<MigrationItem> page = call(
                    true,
                    () -> model.keys.tailMap(after[0]).keySet().stream()
                            .limit(3)
                            .map(key -> item(ByteString.copyFromUtf8(key)))
                            .toList());
            page.forEach(item -> after[0] = item.getName().toStringUtf8() + "\0");
            return page;
        };
    }

    @Override
    public List<MigrationItem> read(List<ByteString> names) throws IOException {
        return names.isEmpty()
                ? List.of()
                : call(true, () -> names.stream().map(this::item).toList());
    }

    @Override
    public List<ByteString> write(List<MigrationItem> items, long numberMax, Guard guard) throws IOException {
        List<ByteString> deferred = new ArrayList<>();
        List<MigrationItem> before = read(Items.names(items));
        guard.beforeReplacing(before);
        for (MigrationItem item : items) {
            fenced(() -> {
                if (!before.contains(item(item.getName())) || !write(item, numberMax)) {
                    deferred.add(item.getName());
                }
            });
        }
        return deferred;
    }

    /// Returns whether the key has reached the cluster's state.
    private boolean write(MigrationItem item, long numberMax) {
        String key = item.getName().toStringUtf8();
        while (!Items.difference(this, false, item, item(item.getName())).isEmpty()) {
            MigrationItem old = item(item.getName());
            if (model.revision >= numberMax) {
                return false;
            }
            if (item.getHold() == MigrationItem.Hold.STAND_IN) {
                if (old.getHold() != MigrationItem.Hold.OWNED) {
                    return true;
                }
                model.write(key, item.getValue().toStringUtf8(), model.get(key).lease());
            } else {
                model.write(
                        key,
                        old.getVersion() < item.getVersion() ? item.getValue().toStringUtf8() : null,
                        item.getHold() == MigrationItem.Hold.OWNED ? SourceModel.STAND_IN_LEASE : 0);
            }
        }
        return true;
    }

    @Override
    public void release(List<MigrationItem> items) throws IOException {
        fenced(() -> Items.names(items).stream()
                .filter(name -> item(name).getHold() == MigrationItem.Hold.STAND_IN)
                .forEach(name -> model.write(name.toStringUtf8(), null, 0)));
    }

    @Override
    public String mark() throws IOException {
        return call(true, () -> model.marks);
    }

    @Override
    public void replaceMark(String expected, String next) throws IOException {
        ownMarks = expected;
        fenced(() -> {
            model.marks = next;
            model.revision++;
        });
        ownMarks = next;
    }

    @Override
    public long number() {
        return seen;
    }

    @Override
    public int reservationSize() {
        return 200;
    }

    @Override
    public long advancePast(long number) throws IOException {
        if (seen < number) {
            call(true, () -> model.revision += Math.clamp(number - model.revision, 0, ADVANCE_MAX));
        }
        return Math.max(0, number - seen);
    }

    @Override
    public NameFeed changes(long from) throws IOException {
        long now = call(true, () -> model.revision);
        boolean isResumed = resumes && from > 0 && from <= now;
        return new NameFeed() {
            private long position = isResumed ? from : now;

            @Override
            public boolean isResumed() {
                return isResumed;
            }

            @Override
            public Set<ByteString> take(boolean isComplete) throws IOException {
                long after = position;
                var changes =
                        call(true, () -> Map.entry(model.revision, Optional.ofNullable(model.changesAfter(after))));
                List<Side.Entry> entries = changes.getValue().orElseThrow(() -> new Lost("the source is compacted"));
                position = changes.getKey();
                return entries.stream()
                        .map(each -> ByteString.copyFromUtf8(each.key()))
                        .collect(Collectors.toSet());
            }

            @Override
            public long position() {
                return position;
            }
        };
    }

    @Override
    public ByteString planLock() {
        return ByteString.copyFromUtf8("roles");
    }

    /// A change of permissions has no fence, so the model never delays one beyond its timeout.
    @Override
    public void lock(ByteString plan, boolean isRepeated) throws IOException {
        call(false, () -> model.isClosed = true);
    }

    @Override
    public void unlock(ByteString plan) throws IOException {
        call(false, () -> model.isClosed = false);
    }

    @Override
    public void prepareRollback() throws IOException {
        fenced(() -> {
            model.revision++;
            model.compact();
        });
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
