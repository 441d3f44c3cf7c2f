package io.althing.platform.lock;

import io.althing.api.v1.HeldLock;
import io.althing.api.v1.HeldLockKind;
import io.althing.api.v1.LockClaim;
import io.althing.platform.activity.NameKind;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.Outcomes;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.read.ReadPermission;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds the locks among the keys of etcd's clients. The services Lock and Election, and the recipes
/// of etcd's client libraries, give each claimant a key below the lock's name. The oldest key holds
/// the lock.
final class ClientKeyLocks implements LockSource {
    private static final HeldLockKind KIND = HeldLockKind.newBuilder()
            .setKind("etcd")
            .setConvention("A key with a lease counts as a lock if it is NAME/LEASE with the lease in hexadecimal,"
                    + " if it is NAME/read/TIME or NAME/write/TIME, or if its name has a word such as lock"
                    + " or leader.")
            .setMissingWaiters("Clients that wait for a lock which is one key are not stored.")
            .build();

    private static final Pattern READ_OR_WRITE = Pattern.compile("/(read|write)/\\d{19}$");
    private static final int BATCH_KEYS = 1_000;

    @Override
    public HeldLockKind kind() {
        return KIND;
    }

    @Override
    public void list(LockReader reader, LockPage page) {
        KeyRange range = KeyRange.prefix(Bytes.utf8(page.prefix()));
        scan(reader, page.position().isEmpty() ? range : after(page.position(), range), pair -> {
            if (nameOf(pair) instanceof Bytes name) {
                page.addNamed(this, name);
            }
            return page.continuesAfter(pair::key);
        });
    }

    /// Passes the keys of a range without their values to a visitor, until it returns false.
    private static void scan(LockReader reader, KeyRange range, Predicate<KeyValue> visitor) {
        for (KeyRange rest = range; !rest.isEmpty(); ) {
            var query = RangeQuery.withoutValues(rest, BATCH_KEYS);
            List<KeyValue> batch = reader.scope().store().rangeUnchecked(query).pairs();
            if (!batch.stream().allMatch(visitor) || batch.size() < BATCH_KEYS) {
                return;
            }
            rest = after(batch.getLast().key(), rest);
        }
    }

    private static KeyRange after(Bytes key, KeyRange range) {
        return range.intersection(
                new KeyRange(Objects.requireNonNull(KeyRange.single(key).to()), null));
    }

    /// Returns one character for each byte, because a key need not be text.
    private static String characters(Bytes key) {
        return new String(key.array(), StandardCharsets.ISO_8859_1);
    }

    private static Bytes append(Bytes name, String suffix) {
        return Bytes.wrap((characters(name) + suffix).getBytes(StandardCharsets.ISO_8859_1));
    }

    /// Returns the name of the lock that a key claims, or null if the key is no claim.
    private static @Nullable Bytes nameOf(KeyValue pair) {
        if (pair.lease() == 0) {
            return null;
        }
        String key = characters(pair.key());
        String own = "/" + Long.toString(pair.lease(), 16);
        Matcher ofRecipe = READ_OR_WRITE.matcher(key);
        if (key.endsWith(own) || ofRecipe.find()) {
            int end = key.endsWith(own) ? key.length() - own.length() : ofRecipe.start();
            return end == 0 ? null : Bytes.wrap(Arrays.copyOf(pair.key().array(), end));
        }
        return LockReader.suggestsLock(key) ? pair.key() : null;
    }

    @Override
    public List<HeldLock> find(LockReader reader, Bytes name) {
        List<KeyValue> queue = new ArrayList<>();
        long[] oldest = {Long.MAX_VALUE};
        scan(reader, KeyRange.prefix(append(name, "/")), pair -> {
            reader.charge(1);
            if (mayRead(reader, pair.key())) {
                oldest[0] = Math.min(oldest[0], pair.createRevision());
                if (Objects.equals(name, nameOf(pair))) {
                    queue.add(pair);
                }
            }
            return true;
        });
        if (queue.isEmpty()) {
            return findSingle(reader, name);
        }
        queue.sort(Comparator.comparingLong(KeyValue::createRevision));
        boolean isReadWrite =
                READ_OR_WRITE.matcher(characters(queue.getFirst().key())).find();
        // A mutex waits for every older key below its name, also for the key of another lock.
        boolean isBlocked = !isReadWrite && oldest[0] < queue.getFirst().createRevision();
        int holders = isBlocked ? 0 : LockReader.holdersIn(queue, each -> isReader(name, each));
        return List.of(reader.withClaims(
                LockReader.lock(this, name, isReadWrite ? "read-write lock" : "mutex or election"),
                queue.subList(0, holders),
                queue.subList(holders, queue.size()),
                each -> claim(reader, name, each)));
    }

    private List<HeldLock> findSingle(LockReader reader, Bytes name) {
        List<KeyValue> found =
                reader.scope().store().rangeWithoutValues(KeyRange.single(name)).pairs();
        if (!mayRead(reader, name) || found.isEmpty() || !Objects.equals(name, nameOf(found.getFirst()))) {
            return List.of();
        }
        var lock = LockReader.lock(this, name, "key with a lease").setHasUnknownWaiters(true);
        return List.of(reader.withClaims(lock, found, List.of(), each -> claim(reader, name, each)));
    }

    private static boolean mayRead(LockReader reader, Bytes key) {
        return reader.scope().may(ReadPermission.of(PermissionSpace.KEYS, key));
    }

    private static boolean isReader(Bytes name, KeyValue pair) {
        return characters(pair.key()).startsWith("/read/", name.length());
    }

    private static LockClaim.Builder claim(LockReader reader, Bytes name, KeyValue pair) {
        var withValue = reader.scope().store().rangeUnchecked(RangeQuery.of(KeyRange.single(pair.key())));
        String lease = Long.toHexString(pair.lease());
        return LockClaim.newBuilder()
                .setId(pair.createRevision() + ":" + lease + ":"
                        + characters(pair.key()).substring(name.length()))
                .setOwner(LockReader.text(pair.key()))
                .setSession(lease)
                .setToken(pair.createRevision())
                .setShared(isReader(name, pair))
                .setSinceMillis(reader.timeOf(pair.createRevision()))
                .setLabel(
                        withValue.pairs().isEmpty()
                                ? ""
                                : LockReader.text(withValue.pairs().getFirst().value()))
                .setClient(reader.clientOf(pair.lease()));
    }

    @Override
    public NameKind writtenKind() {
        return NameKind.KEY;
    }

    @Override
    public ReadPermission toRelease(Bytes name) {
        return ReadPermission.toWrite(PermissionSpace.KEYS, name)
                .or(ReadPermission.toWrite(PermissionSpace.KEYS, append(name, "/")));
    }

    @Override
    public CompletableFuture<Long> release(ForcedRelease release) {
        LockClaim holder = release.holder();
        var key = KeyRange.single(append(release.name(), holder.getId().split(":", 3)[2]));
        // A successor can overwrite a lock of one key, which changes only the key's lease.
        var isSameHold = List.of(
                equal(key, KeyCondition.Target.CREATE, holder.getToken()),
                equal(key, KeyCondition.Target.LEASE, Long.parseUnsignedLong(holder.getSession(), 16)));
        var delete = new Command.Transaction(isSameHold, List.of(new Command.DeleteRange(key, false)), List.of());
        // In a batch, a false condition is a refusal, and so leaves no audit record.
        Command command = release.audited(new Command.Batch(List.of(delete)));
        return Outcomes.<CommandResult>of(done -> release.member().write(command, done))
                .thenApply(ClientKeyLocks::revisionOf);
    }

    private static KeyCondition equal(KeyRange key, KeyCondition.Target target, long number) {
        return new KeyCondition(key, target, KeyCondition.Relation.EQUAL, number, Bytes.EMPTY);
    }

    private static long revisionOf(CommandResult result) {
        return switch (result) {
            case CommandResult.Failed failed -> throw RequestErrors.of(failed.failure());
            case CommandResult.Batch batch when !batch.isRefusal() -> batch.revision();
            case CommandResult.Batch(var _, var _, var results)
            when results.getFirst() instanceof CommandResult.Failed failed -> throw RequestErrors.of(failed.failure());
            default -> throw ErrorKind.ABORTED.because("althing: the key keeps changing: try again");
        };
    }
}
