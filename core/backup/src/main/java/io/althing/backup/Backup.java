package io.althing.backup;

import io.althing.backup.storage.BackupStorage;
import io.althing.backup.storage.BackupStorage.StoredObject;
import io.althing.node.encryption.DecryptionException;
import io.althing.node.encryption.FileCipher;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Access to the backup of one cluster, which is a folder in the storage that is named after the
/// cluster id. A restored cluster gets a new id, so it can use the same storage.
///
/// @param cipher encrypts and authenticates each object together with its name and the cluster id
public record Backup(BackupStorage storage, long clusterId, FileCipher cipher) {
    /// The size limit for reading an object. No valid object of a backup is this large.
    private static final int OBJECT_BYTES_MAX = 64 << 20;

    private static final Pattern CLUSTER = Pattern.compile("[0-9a-f]{16}");

    /// Returns the backups of all clusters in the storage.
    public static List<Backup> in(BackupStorage backupStorage, FileCipher cipher) throws IOException {
        SortedMap<String, Backup> found = new TreeMap<>();
        for (StoredObject each : backupStorage.list("", "")) {
            int slash = each.name().indexOf('/');
            String folder = slash < 0 ? "" : each.name().substring(0, slash);
            if (CLUSTER.matcher(folder).matches()) {
                found.computeIfAbsent(
                        folder, any -> new Backup(backupStorage, Long.parseUnsignedLong(any, 16), cipher));
            }
        }
        return new ArrayList<>(found.values());
    }

    /// The cluster's id as shown in logs and file names.
    public String cluster() {
        return String.format(Locale.ROOT, "%016x", clusterId);
    }

    private String folder() {
        return cluster() + "/";
    }

    public BackupCatalog catalog() throws IOException {
        return BackupCatalog.of(storage.list(folder(), ""), folder());
    }

    /// Returns a catalog with all full backups, but only the log segments that sort after a known
    /// one.
    ///
    /// @param after the known segment; null for all segments
    BackupCatalog catalogAfter(@Nullable LogSegmentName after) throws IOException {
        List<StoredObject> stored = new ArrayList<>(storage.list(folder() + FullBackupName.FOLDER, ""));
        stored.addAll(storage.list(folder() + LogSegmentName.FOLDER, after == null ? "" : folder() + after.text()));
        return BackupCatalog.of(stored, folder());
    }

    /// Lists the names of the log segments that sort after a known one.
    ///
    /// @param after the name of the known segment; empty to list all
    List<String> segmentsAfter(String after) throws IOException {
        return storage.list(folder() + LogSegmentName.FOLDER, after.isEmpty() ? "" : folder() + after).stream()
                .map(each -> each.name().substring(folder().length()))
                .toList();
    }

    /// Lists the names of the objects in one folder of this backup, in ascending order.
    List<String> namesIn(String subfolder) throws IOException {
        return storage.list(folder() + subfolder, "").stream()
                .map(each -> each.name().substring(folder().length()))
                .sorted()
                .toList();
    }

    LogSegment read(LogSegmentName name) throws IOException {
        LogSegment logSegment = LogSegment.decode(describe(name.text()), name, read(name.text()));
        checkCluster(name.text(), logSegment.clusterId());
        return logSegment;
    }

    BackupManifest read(FullBackupName name) throws IOException {
        BackupManifest backupManifest = BackupManifest.decode(describe(name.manifest()), name, read(name.manifest()));
        checkCluster(name.manifest(), backupManifest.clusterId());
        return backupManifest;
    }

    LogFingerprint readFingerprint(FullBackupName name) throws IOException {
        return LogFingerprint.decode(describe(name.fingerprint()), read(name.fingerprint()));
    }

    private void checkCluster(String name, long foundId) throws BackupException {
        if (foundId != clusterId) {
            throw new BackupException(describe(name) + " belongs to another cluster, "
                    + new Backup(storage, foundId, cipher).cluster() + "; move it to another place");
        }
    }

    /// Reads one part of a full backup.
    ///
    /// @throws BackupException if the part's size or hash does not match the manifest
    byte[] read(BackupManifest backupManifest, int number) throws IOException {
        String name = backupManifest.name().part(number);
        BackupManifest.Part part = backupManifest.parts().get(number);
        byte[] stored = readStored(name);
        if (!BackupManifest.Part.of(stored).equals(part)) {
            throw new BackupException(
                    describe(name) + " is damaged: its content does not match the hash in the manifest; restore"
                            + " this file from another"
                            + " copy, or use an earlier full backup by choosing a restore point before "
                            + backupManifest.name().time());
        }
        return decrypt(name, stored);
    }

    /// Returns the name of the master key that encrypted a full backup; empty if it is not
    /// encrypted. Needs no key, and so authenticates nothing.
    public String masterKeyOf(FullBackupName name) throws IOException {
        byte[] stored = readStored(name.manifest());
        return FileCipher.isEncrypted(stored)
                ? FileCipher.masterKeyOf(describe(name.manifest()), new ByteArrayInputStream(stored))
                : "";
    }

    byte[] read(String name) throws IOException {
        return decrypt(name, readStored(name));
    }

    private byte[] decrypt(String name, byte[] stored) throws IOException {
        try {
            return cipher.decrypt(describe(name), folder() + name, stored);
        } catch (DecryptionException e) {
            throw new BackupException(e);
        }
    }

    private byte[] readStored(String name) throws IOException {
        return storage.read(folder() + name, OBJECT_BYTES_MAX);
    }

    /// Writes an object. Does nothing if it already exists with the same content.
    ///
    /// @return the bytes of the object in the storage
    /// @throws BackupException if an object of this name exists with different content
    byte[] write(String name, byte[] content) throws IOException {
        byte[] stored = cipher.encrypt(folder() + name, content);
        if (storage.write(folder() + name, stored)) {
            return stored;
        }
        byte[] existing = readStored(name);
        if (!Arrays.equals(decrypt(name, existing), content)) {
            throw new BackupException(
                    describe(name) + " exists with other content, and is not overwritten: another program writes"
                            + " to this place with the id of this cluster; use another place");
        }
        return existing;
    }

    void delete(String name) throws IOException {
        storage.delete(folder() + name);
    }

    String describe(String name) {
        return storage + (storage.toString().endsWith("/") ? "" : "/") + folder() + name;
    }
}
