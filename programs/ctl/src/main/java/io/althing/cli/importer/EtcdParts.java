package io.althing.cli.importer;

import io.althing.cli.importer.EtcdSnapshots.EtcdRole;
import io.althing.cli.importer.EtcdSnapshots.EtcdUser;
import io.althing.cli.migrate.Part;
import io.althing.client.admin.Access;
import io.althing.client.admin.Permission;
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

    record Pairs(List<KeyValue> items, Kv kv) implements Part<KeyValue> {
        @Override
        public String kind() {
            return "keys";
        }

        @Override
        public String nameOf(KeyValue pair) {
            return pair.key().toString();
        }

        @Override
        public long sizeBytes(KeyValue pair) {
            return (long) pair.key().size() + pair.value().size();
        }

        @Override
        public List<Match> compare(List<KeyValue> batch) {
            List<Answer<Optional<KeyValue>>> answers =
                    batch.stream().map(pair -> kv.get(pair.key())).toList();
            return IntStream.range(0, batch.size())
                    .mapToObj(i -> answers.get(i)
                            .await()
                            .map(found -> Match.of(
                                    true, found.value().equals(batch.get(i).value())))
                            .orElse(Match.MISSING))
                    .toList();
        }

        @Override
        public void write(List<KeyValue> batch) {
            var writer = new ImportWriter(kv, ImportWriter.Mode.WRITE, _ -> {});
            batch.forEach(pair -> writer.add(new ImportEntry(0, pair.key(), pair.value(), false)));
            writer.flush();
        }
    }

    record Roles(List<EtcdRole> items, Access access) implements Part<EtcdRole> {
        @Override
        public String kind() {
            return "roles";
        }

        @Override
        public String nameOf(EtcdRole role) {
            return role.name();
        }

        @Override
        public List<Match> compare(List<EtcdRole> batch) {
            List<String> known = access.roles().await();
            return batch.stream()
                    .map(role -> known.contains(role.name())
                            ? Match.of(
                                    true,
                                    role.name().equals("root") || granted(role).equals(role.permissions()))
                            : Match.MISSING)
                    .toList();
        }

        private Set<Permission> granted(EtcdRole role) {
            return Set.copyOf(access.permissionsOf(role.name()).await());
        }

        @Override
        public void write(List<EtcdRole> batch) {
            List<String> known = access.roles().await();
            for (EtcdRole role : batch) {
                if (known.contains(role.name())) {
                    granted(role).stream()
                            .filter(each -> !role.permissions().contains(each))
                            .forEach(each ->
                                    access.revoke(role.name(), each.keys()).await());
                } else {
                    access.addRole(role.name()).await();
                }
                role.permissions()
                        .forEach(each -> access.grant(role.name(), each).await());
            }
        }
    }

    /// The users of etcd. They are compared only by their roles, because the cluster does not
    /// reveal password hashes.
    record Users(List<EtcdUser> items, Access access) implements Part<EtcdUser> {
        @Override
        public String kind() {
            return "users";
        }

        @Override
        public String nameOf(EtcdUser user) {
            return user.name();
        }

        @Override
        public List<Match> compare(List<EtcdUser> batch) {
            List<String> known = access.users().await();
            return batch.stream()
                    .map(user -> known.contains(user.name())
                            ? Match.of(true, granted(user).equals(user.roles()))
                            : Match.MISSING)
                    .toList();
        }

        private Set<String> granted(EtcdUser user) {
            return Set.copyOf(access.rolesOf(user.name()).await());
        }

        @Override
        public void write(List<EtcdUser> batch) {
            List<String> known = access.users().await();
            for (EtcdUser user : batch) {
                if (known.contains(user.name())) {
                    granted(user).stream()
                            .filter(role -> !user.roles().contains(role))
                            .forEach(
                                    role -> access.revokeRole(user.name(), role).await());
                } else if (user.passwordHash().isEmpty()) {
                    access.addUserWithoutPassword(user.name()).await();
                } else {
                    access.addUserWithHash(user.name(), user.passwordHash()).await();
                }
                user.roles().forEach(role -> access.grantRole(user.name(), role).await());
            }
        }
    }
}
