package io.althing.cli.migrate.stores;

import static io.althing.platform.differential.Differential.pick;

import io.althing.client.Althing;
import io.althing.client.admin.Access;
import io.althing.client.admin.Permission;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.RefusedException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Delete;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Put;
import io.althing.client.kv.Transaction;
import io.althing.platform.differential.Boundaries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Generates changes of etcd's keys, roles and users. The names come from small pools, so that
/// later changes overwrite, delete and recreate the items of earlier changes.
final class EtcdChanges {
    /// The passwords that users can have. The second has bcrypt's maximum of 72 bytes.
    static final List<String> PASSWORDS = List.of("p: ä中😀\"", "x".repeat(72));

    private final Random random;
    private final Boundaries boundaries;
    private final List<Bytes> keys;
    private final List<String> names;

    /// One or several requests, which can be sent to either system.
    interface Change {
        void send(Althing client, long lease);
    }

    EtcdChanges(Random random) {
        this.random = random;
        this.boundaries = new Boundaries(random);
        this.keys = Stream.generate(this::newKey).limit(300).toList();
        this.names = Stream.generate(boundaries::text)
                .filter(name -> !name.isEmpty())
                .distinct()
                .limit(6)
                .toList();
    }

    /// Sends changes. Some of their keys are attached to a new lease.
    static void send(List<Change> changes, Althing client) {
        long lease = client.leases().grant(Duration.ofDays(1)).await().id();
        changes.forEach(change -> change.send(client, lease));
    }

    private Bytes newKey() {
        byte[] binary = new byte[random.nextInt(3)];
        for (int i = 0; i < binary.length; i++) {
            binary[i] = pick(random, 0, 1, 0x7f, 0x80, 0xff).byteValue();
        }
        Bytes key = Bytes.of(pick(random, "a", "a", "a/", "a/", "b", "/", "")
                        + (random.nextInt(5) == 0 ? "" : boundaries.sometimes(boundaries.text(), this::longText)))
                .plus(Bytes.of(binary));
        return key.isEmpty() ? Bytes.of("\0") : key;
    }

    private String longText() {
        return boundaries.text(255, 4_096);
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    List<Change> ofKeys(int count) {
        return Stream.generate(this::ofKey).limit(count).toList();
    }

    private Change ofKey() {
        Bytes key = oneOf(keys);
        Bytes other = oneOf(keys);
        Put put = Put.of(key, Bytes.of(MigrationCases.value(random, 64 << 10, 512 << 10, 1_500_000)));
        return switch (random.nextInt(20)) {
            case 0, 1 -> (client, _) -> client.kv().delete(key).await();
            case 2 -> {
                Delete range = Delete.of(key.size() > 3 ? Keys.prefix(key) : Keys.one(key));
                yield (client, _) -> client.kv().delete(range).await();
            }
            case 3 -> (client, lease) -> client.kv().put(put.withLease(lease)).await();
            // The key of a lock has no value.
            case 4 ->
                (client, lease) -> client.kv()
                        .put(Put.of(key, Bytes.EMPTY).withLease(lease))
                        .await();
            case 5 ->
                (client, _) -> {
                    client.kv().delete(key).await();
                    client.kv().put(put).await();
                };
            case 6 -> {
                // Only the version shows that the same value was written again.
                int times = pick(random, 2, 3, 20);
                yield (client, _) -> Stream.generate(() -> client.kv().put(key, Bytes.EMPTY))
                        .limit(times)
                        .toList()
                        .forEach(answer -> answer.await());
            }
            case 7 -> {
                Transaction both = key.equals(other) ? Transaction.of(put) : Transaction.of(put, Delete.key(other));
                yield (client, _) -> client.kv().commit(both).await();
            }
            default -> (client, _) -> client.kv().put(put).await();
        };
    }

    /// Returns changes that add all roles and users, followed by random changes of them.
    List<Change> ofAccess(int count) {
        List<Consumer<Access>> calls = new ArrayList<>();
        for (String name : names) {
            String password = oneOf(PASSWORDS);
            calls.add(access -> access.addRole(name).await());
            calls.add(
                    name.equals(names.getFirst())
                            ? access -> access.addUserWithoutPassword(name).await()
                            : access -> access.addUser(name, password).await());
        }
        Stream.generate(this::accessCall).limit(count).forEach(calls::add);
        return calls.stream().map(EtcdChanges::ignoringRefusal).toList();
    }

    /// etcd refuses a call if its role, user or permission is missing, or exists already.
    private static Change ignoringRefusal(Consumer<Access> call) {
        return (client, _) -> {
            try {
                call.accept(client.access());
            } catch (RefusedException | NotFoundException _) {
                // The call has changed nothing.
            }
        };
    }

    private Consumer<Access> accessCall() {
        String role = oneOf(names);
        String user = oneOf(names);
        String password = oneOf(PASSWORDS);
        // Few start keys make ranges overlap, and make a role get the same range twice.
        Bytes from = pick(random, Bytes.of("a"), Bytes.of("a"), Bytes.of("\0"), oneOf(keys));
        Keys range =
                pick(random, Keys.one(from), Keys.prefix(from), Keys.from(from), Keys.between(from, from.plus("\0")));
        var permission = new Permission(pick(random, Permission.Kind.values()), range);
        return switch (random.nextInt(40)) {
            case 0 -> access -> access.deleteRole(role).await();
            case 1 -> access -> access.deleteUser(user).await();
            case 2 -> access -> access.grantRole(user, "root").await();
            case 3, 4 -> access -> access.revokeRole(user, role).await();
            case 5, 6, 7 -> access -> access.revoke(role, range).await();
            case 8, 9 -> access -> access.changePassword(user, password).await();
            case 10, 11, 12, 13, 14, 15, 16, 17 ->
                access -> access.grantRole(user, role).await();
            default -> access -> access.grant(role, permission).await();
        };
    }
}
