package io.althing.cli.migrate.etcd;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.importer.ImportEntry;
import io.althing.cli.importer.ImportFormatException;
import io.althing.cli.importer.ImportReader;
import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.MigrateCommand;
import io.althing.client.Althing;
import io.althing.client.admin.Snapshot;
import io.althing.client.error.AlthingException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;

/// The command `migrate from etcd`. Even a running etcd is read through a snapshot, because no
/// other call returns the password hashes.
public final class EtcdMigration extends MigrateCommand {
    private final Argument<String> prefix =
            option("--prefix", "PREFIX", "only the keys with this prefix, and no users");
    private final EtcdConnector running = include(new EtcdConnector());

    public EtcdMigration() {
        super(
                "etcd",
                "URL",
                "a file of `etcdctl snapshot save`, or of `etcdctl get --prefix -w json`",
                "Copy the roles and users of etcd 3.4 to 3.6, and from a file also its keys.");
    }

    @Override
    protected void readFile(Path file, Althing althing, Inventory inventory) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + " is no file: make one with `etcdctl snapshot save`");
        }
        try (InputStream in = Files.newInputStream(file)) {
            if (in.read() == '{') {
                addKeys(exported(file), althing, inventory);
                inventory.mention("users and roles", "only a snapshot has them");
                return;
            }
        }
        EtcdSnapshots.Content content = snapshot(file);
        addKeys(content.keys(), althing, inventory);
        addUsers(content, althing, inventory);
    }

    private static EtcdSnapshots.Content snapshot(Path file) throws IOException {
        return ServiceLoader.load(EtcdSnapshots.class)
                .findFirst()
                .orElseThrow(() -> new IOException("this program reads no snapshots: use `althing ctl`"))
                .read(file);
    }

    private void addUsers(EtcdSnapshots.Content content, Althing althing, Inventory inventory) {
        if (prefix.get().isEmpty()
                && !(content.roles().isEmpty() && content.users().isEmpty())) {
            inventory.add(EtcdParts.roles(content.roles(), althing.access()));
            inventory.add(EtcdParts.users(content.users(), althing.access()));
            for (String name : althing.access().users().await()) {
                if (content.users().stream().anyMatch(each -> each.name().equals(name))) {
                    inventory.mention(
                            "passwords of users that the cluster has already",
                            name,
                            "they keep their password here; `ctl user passwd` changes it");
                } else {
                    inventory.mention(
                            "the absence of users that only the cluster has",
                            name,
                            "they can log in until you run `ctl user delete`");
                }
            }
        }
        if (content.isAuthEnabled() && !althing.access().status().await().isEnabled()) {
            inventory.mention("that authentication is on", "run `ctl auth enable` afterwards");
        }
    }

    private static List<KeyValue> exported(Path file) throws IOException {
        Map<Bytes, KeyValue> keys = new TreeMap<>();
        try (var entries = new ImportReader(Files.newBufferedReader(file))) {
            for (ImportEntry each = entries.next(); each != null; each = entries.next()) {
                keys.put(each.key(), new KeyValue(each.key(), each.value(), 0, 0, 0, each.hadLease() ? 1 : 0));
            }
            if (entries.lacksKeys()) {
                throw new IOException(file + " has only the first keys of its range: export them without --limit");
            }
        } catch (ImportFormatException e) {
            throw new IOException(file + " is damaged or no export of etcd: " + e.getMessage(), e);
        }
        if (!keys.isEmpty()
                && keys.values().stream().allMatch(each -> each.value().isEmpty())) {
            throw new IOException(file + " has no values: export the keys without --keys-only, or give a snapshot");
        }
        return List.copyOf(keys.values());
    }

    private void addKeys(List<KeyValue> keys, Althing althing, Inventory inventory) {
        Keys wanted = Keys.prefix(commonOptions.bytes(prefix.get()));
        List<KeyValue> lasting = new ArrayList<>();
        for (KeyValue each : keys) {
            if (wanted.contains(each.key()) && each.lease() == 0) {
                lasting.add(each);
            } else if (wanted.contains(each.key())) {
                inventory.omit(
                        "keys with a lease", each.key().toString(), "their clients write them again with a new lease");
            }
        }
        inventory.add(EtcdParts.keys(lasting, althing.kv()));
        inventory.mention("revisions and history", "clients must read again; `ctl snapshot restore` keeps them");
    }

    @Override
    protected void readRunning(String address, Althing althing, Inventory inventory) throws IOException {
        if (!prefix.get().isEmpty()) {
            throw CommandFailure.misused(
                    "--from copies only users and roles: copy keys with `ctl migrate follow etcd`");
        }
        // The snapshot contains secrets. A temporary file is readable only by its owner.
        Path file = Files.createTempFile("etcd", ".db");
        try {
            save(address, file);
            addUsers(snapshot(file), althing, inventory);
            inventory.mention("keys", "`ctl migrate follow etcd` copies the keys of a running etcd");
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private void save(String address, Path file) throws IOException {
        try (Althing etcd = running.connect(address, commonOptions);
                Snapshot snapshot = etcd.maintenance().snapshot();
                OutputStream out = Files.newOutputStream(file)) {
            snapshot.writeTo(out, _ -> {});
        } catch (AlthingException e) {
            throw new IOException(
                    "etcd at " + address + " gives no snapshot: " + e.getMessage() + "; check --from and --from-user",
                    e);
        }
    }
}
