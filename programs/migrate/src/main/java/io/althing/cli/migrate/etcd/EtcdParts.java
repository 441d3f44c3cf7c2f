package io.althing.cli.migrate.etcd;

import io.althing.cli.importer.ImportEntry;
import io.althing.cli.importer.ImportWriter;
import io.althing.cli.migrate.engine.Part;
import io.althing.cli.migrate.engine.Part.Match;
import io.althing.cli.migrate.etcd.EtcdSnapshots.EtcdRole;
import io.althing.cli.migrate.etcd.EtcdSnapshots.EtcdUser;
import io.althing.client.admin.Access;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Kv;
import io.althing.client.rpc.Answer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/// The kinds of data that `migrate from etcd` copies: keys, roles and users.
final class EtcdParts {
    private EtcdParts() {}

    static Part<KeyValue> keys(List<KeyValue> pairs, Kv kv) {
        return Part.of(
                        "keys",
                        pairs,
                        (KeyValue pair) -> pair.key().toString(),
                        batch -> {
                            List<Answer<Optional<KeyValue>>> answers = batch.stream()
                                    .map(pair -> kv.get(pair.key()))
                                    .toList();
                            return IntStream.range(0, batch.size())
                                    .mapToObj(i -> Match.of(
                                            answers.get(i).await(),
                                            found -> found.value()
                                                    .equals(batch.get(i).value())))
                                    .toList();
                        },
                        batch -> {
                            var writer = new ImportWriter(kv, ImportWriter.Mode.WRITE, _ -> {});
                            batch.forEach(pair -> writer.add(new ImportEntry(0, pair.key(), pair.value(), false)));
                            writer.flush();
                        })
                .inBatchesOf(64, pair -> (long) pair.key().size() + pair.value().size());
    }

    static Part<EtcdRole> roles(List<EtcdRole> roles, Access access) {
        return Part.single(
                "roles",
                roles,
                EtcdRole::name,
                role -> access.roles().await().contains(role.name())
                        ? Match.of(
                                true,
                                role.name().equals("root")
                                        || Set.copyOf(access.permissionsOf(role.name())
                                                        .await())
                                                .equals(role.permissions()))
                        : Match.MISSING,
                role -> {
                    if (!access.roles().await().contains(role.name())) {
                        access.addRole(role.name()).await();
                    }
                    access.permissionsOf(role.name()).await().stream()
                            .filter(each -> !role.name().equals("root")
                                    && !role.permissions().contains(each))
                            .forEach(each ->
                                    access.revoke(role.name(), each.keys()).await());
                    role.permissions()
                            .forEach(each -> access.grant(role.name(), each).await());
                });
    }

    /// Users are compared only by their roles, because the cluster does not reveal password hashes.
    static Part<EtcdUser> users(List<EtcdUser> users, Access access) {
        return Part.single(
                "users",
                users,
                EtcdUser::name,
                user -> access.users().await().contains(user.name())
                        ? Match.of(
                                true,
                                Set.copyOf(access.rolesOf(user.name()).await()).equals(user.roles()))
                        : Match.MISSING,
                user -> write(user, access));
    }

    private static void write(EtcdUser user, Access access) {
        if (access.users().await().contains(user.name())) {
            access.rolesOf(user.name()).await().stream()
                    .filter(role -> !user.roles().contains(role))
                    .forEach(role -> access.revokeRole(user.name(), role).await());
        } else if (user.passwordHash().isEmpty()) {
            access.addUserWithoutPassword(user.name()).await();
        } else {
            access.addUserWithHash(user.name(), user.passwordHash()).await();
        }
        user.roles().forEach(role -> access.grantRole(user.name(), role).await());
    }
}
