package io.althing.cli.migrate.etcd;

import com.google.protobuf.ByteString;
import io.althing.cli.migrate.engine.Waits;
import io.althing.client.Althing;
import io.althing.client.admin.Access;
import io.althing.client.admin.Permission;
import io.althing.client.error.RefusedException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Keys;
import io.althing.client.lease.LeaseState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Makes a prefix of etcd read-only by changing the permissions of its roles. An alarm would also
/// stop the clients' writes, but the migration could then no longer copy changes back to etcd.
///
/// The changes are first written down as a *plan*, so that they can be repeated and undone. A plan
/// has one line for each range of a role: the role, the range, and the kind of permission before
/// and after the change.
///
/// etcd 3.7 renews a lease only for a user who may write all of its keys. So a key that has a lease
/// when the prefix becomes read-only stays writable until it loses that lease. The permission for
/// such a *held* key is the range from the key to the next possible key.
final class EtcdRoles {
    private static final int HELD_KEYS_MAX = 2_000;
    private static final int THREADS = 32;

    private static final String NONE = "NONE";
    private static final Bytes NO_END = Keys.all().end();

    private final Supplier<Althing> etcd;

    /// The roles that may still write each held key.
    private final Map<Bytes, Set<String>> held = new HashMap<>();

    /// One line of a plan.
    private record Change(String role, Keys keys, String before, String after) {}

    EtcdRoles(Supplier<Althing> etcd) {
        this.etcd = etcd;
    }

    private Access access() {
        return etcd.get().access();
    }

    /// Returns an empty plan if only `root` may write the keys.
    ByteString plan(Keys closed) {
        StringBuilder plan = new StringBuilder();
        for (String role : access().roles().await()) {
            Map<Keys, String> before = new LinkedHashMap<>();
            if (!role.equals("root")) {
                // etcd can have several permissions for one range, and then grants all of them.
                for (Permission each : access().permissionsOf(role).await()) {
                    before.merge(
                            each.keys(), each.kind().name(), (one, other) -> one.equals(other) ? one : "READWRITE");
                }
            }
            Map<Keys, String> after = readOnly(before, closed);
            boolean isChanged = !after.equals(before);
            after.forEach((keys, kind) -> {
                String old = before.getOrDefault(keys, NONE);
                // The permission for a held key replaces one with the same range, so the plan must keep that one too.
                if (!old.equals(kind) || isChanged && closed.contains(keys.from()) && isRangeOfHeld(keys)) {
                    plan.append(String.join(
                                    " ", encoded(Bytes.of(role)), encoded(keys.from()), encoded(keys.end()), old, kind))
                            .append('\n');
                }
            });
        }
        return ByteString.copyFromUtf8(plan.toString());
    }

    /// Returns the permissions without the right to write `closed`. The parts of a range outside
    /// `closed` stay writable.
    static Map<Keys, String> readOnly(Map<Keys, String> before, Keys closed) {
        Map<Keys, String> after = new LinkedHashMap<>(before);
        List<Keys> outside = new ArrayList<>();
        before.forEach((keys, kind) -> {
            if (kind.equals("READ") || !closed.contains(keys.from()) && !keys.contains(closed.from())) {
                return;
            }
            after.put(keys, kind.equals("WRITE") ? NONE : "READ");
            if (keys.from().compareTo(closed.from()) < 0) {
                outside.add(new Keys(keys.from(), closed.from()));
            }
            if (!closed.end().equals(NO_END) && keys.contains(closed.end())) {
                outside.add(new Keys(closed.end(), keys.end()));
            }
        });
        outside.forEach(keys -> after.merge(keys, "WRITE", (old, _) -> old.startsWith("READ") ? "READWRITE" : "WRITE"));
        return after;
    }

    private static String encoded(Bytes bytes) {
        return Base64.getEncoder().encodeToString(bytes.toArray());
    }

    private static Bytes decoded(String text) {
        return Bytes.of(Base64.getDecoder().decode(text));
    }

    private static List<Change> changes(ByteString plan) {
        return plan.toStringUtf8()
                .lines()
                .map(line -> line.split(" ", -1))
                .map(words -> new Change(
                        decoded(words[0]).utf8(), new Keys(decoded(words[1]), decoded(words[2])), words[3], words[4]))
                .toList();
    }

    private static Keys rangeOfHeld(Bytes key) {
        return new Keys(key, key.plus("\0"));
    }

    private static boolean isRangeOfHeld(Keys keys) {
        return keys.equals(rangeOfHeld(keys.from()));
    }

    /// Applies a plan, and returns the held keys.
    ///
    /// @param isRepeated whether to keep the held keys of an earlier call instead of looking for
    ///     leases
    List<ByteString> close(ByteString plan, Predicate<Bytes> isCopied, boolean isRepeated) throws IOException {
        List<Change> changes = changes(plan);
        if (isRepeated) {
            findHeld(changes, isCopied);
        } else {
            grantHeld(changes, isCopied);
        }
        apply(changes, Change::after);
        if (!isRepeated) {
            // A client may have taken a lock just before its permission ended.
            grantHeld(changes, isCopied);
        }
        return held.keySet().stream().map(Bytes::toByteString).toList();
    }

    /// Undoes a plan.
    void open(ByteString plan, Predicate<Bytes> isCopied) throws IOException {
        List<Change> changes = changes(plan);
        apply(changes, Change::before);
        findHeld(changes, isCopied);
        closeAllHeld();
    }

    private void grantHeld(List<Change> changes, Predicate<Bytes> isCopied) throws IOException {
        List<Change> grants = new ArrayList<>();
        for (var lease : etcd.get().leases().list().await().stream()
                .map(etcd.get().leases()::find)
                .toList()) {
            for (Bytes key : lease.await().map(LeaseState::keys).orElse(List.of())) {
                for (Change change : changes) {
                    if (isCopied.test(key)
                            && change.before.contains("WRITE")
                            && change.keys.contains(key)
                            && held.computeIfAbsent(key, _ -> new HashSet<>()).add(change.role)) {
                        grants.add(new Change(change.role, rangeOfHeld(key), NONE, "WRITE"));
                    }
                }
            }
        }
        if (held.size() > HELD_KEYS_MAX) {
            held.clear();
            throw new IOException(
                    "more than " + HELD_KEYS_MAX + " keys have leases, and each needs a permission of its own to be"
                            + " renewed: migrate smaller prefixes, or stop some of their clients");
        }
        apply(grants, Change::after);
    }

    private void findHeld(List<Change> changes, Predicate<Bytes> isCopied) {
        held.clear();
        List<String> existing = access().roles().await();
        for (String role : changes.stream()
                .map(Change::role)
                .distinct()
                .filter(existing::contains)
                .toList()) {
            for (Permission each : access().permissionsOf(role).await()) {
                Bytes key = each.keys().from();
                if (isRangeOfHeld(each.keys())
                        && isCopied.test(key)
                        && changes.stream()
                                .noneMatch(change -> change.role.equals(role) && change.keys.equals(each.keys()))
                        && changes.stream().anyMatch(change -> change.keys.contains(key))) {
                    held.computeIfAbsent(key, _ -> new HashSet<>()).add(role);
                }
            }
        }
    }

    /// Makes keys read-only that were held. Returns whether there were any among these names.
    boolean closeHeld(List<ByteString> names) throws IOException {
        List<Bytes> keys = held.isEmpty()
                ? List.of()
                : names.stream().map(Bytes::of).filter(held::containsKey).toList();
        apply(
                keys.stream()
                        .flatMap(key -> held.getOrDefault(key, Set.of()).stream()
                                .map(role -> new Change(role, rangeOfHeld(key), "WRITE", NONE)))
                        .toList(),
                Change::after);
        keys.forEach(held::remove);
        return !keys.isEmpty();
    }

    void closeAllHeld() throws IOException {
        closeHeld(held.keySet().stream().map(Bytes::toByteString).toList());
    }

    /// Grants before it takes away, so that no other key is refused in between.
    private void apply(List<Change> changes, Function<Change, String> kind) throws IOException {
        for (boolean isGrowing : changes.isEmpty() ? new boolean[0] : new boolean[] {true, false}) {
            Waits.all(
                    changes.stream()
                            .filter(each -> kind.apply(each).contains("WRITE") == isGrowing)
                            .<Callable<Boolean>>map(each -> () -> set(each.role, each.keys, kind.apply(each)))
                            .toList(),
                    THREADS);
        }
    }

    private boolean set(String role, Keys keys, String kind) {
        try {
            if (kind.equals(NONE)) {
                access().revoke(role, keys).await();
            } else {
                access().grant(role, new Permission(Permission.Kind.valueOf(kind), keys))
                        .await();
                // etcd replaces a permission only if it is the first one with this start key, and otherwise adds one.
                if (access().permissionsOf(role).await().stream()
                                .filter(each -> each.keys().equals(keys))
                                .count()
                        > 1) {
                    access().revoke(role, keys).await();
                    access().grant(role, new Permission(Permission.Kind.valueOf(kind), keys))
                            .await();
                }
            }
            return true;
        } catch (RefusedException e) {
            // An earlier attempt has revoked the permission, or the role was deleted.
            if (String.valueOf(e.getMessage()).matches(".*(not granted|not found).*")) {
                return false;
            }
            throw e;
        }
    }
}
