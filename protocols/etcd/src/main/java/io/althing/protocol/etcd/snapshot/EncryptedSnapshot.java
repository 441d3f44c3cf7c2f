package io.althing.protocol.etcd.snapshot;

import io.althing.node.encryption.FileCipher;
import io.althing.store.data.Digests;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestInputStream;
import java.util.Arrays;

/// A snapshot file that is encrypted with a master key.
///
/// `etcdctl snapshot save` accepts only whole sectors that are followed by their SHA-256. So the
/// file has this layout, with sizes in bytes:
///
/// - an unencrypted snapshot file with its hash, encrypted by [FileCipher]
/// - zeros, so that the next two fields end a sector
/// - the revision (8), and the size of the first part (8)
/// - the SHA-256 of everything before (32)
///
/// @param masterKey the name of the master key that decrypts the file
/// @param revision the snapshot's revision, which [#decrypt] authenticates
/// @param encryptedBytes the size of the first part of the file
public record EncryptedSnapshot(Path file, String masterKey, long revision, long encryptedBytes) {
    private static final int FIELDS_BYTES = 2 * Long.BYTES;

    public static boolean isEncrypted(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return FileCipher.isEncrypted(in.readNBytes(Long.BYTES));
        }
    }

    /// Encrypts a database into a new file. That file still lacks the SHA-256 at its end, as the
    /// database does.
    public static void write(Path database, long revision, FileCipher cipher, Path file) throws IOException {
        var sha = Digests.sha256();
        try (InputStream in = new DigestInputStream(Files.newInputStream(database), sha);
                OutputStream raw = create(file);
                OutputStream out = cipher.encrypting(label(revision), raw)) {
            in.transferTo(out);
            out.write(sha.digest());
        }
        Files.write(file, trailer(revision, Files.size(file)), StandardOpenOption.APPEND);
    }

    /// Reads the unencrypted fields of an encrypted file.
    public static EncryptedSnapshot of(Path file) throws IOException {
        long end = Files.size(file) - SnapshotFile.HASH_BYTES;
        if (!SnapshotFile.hasHash(file) || end == 0) {
            throw FileCipher.damaged(file.toString(), null);
        }
        ByteBuffer fields = ByteBuffer.wrap(read(file, end - FIELDS_BYTES, FIELDS_BYTES));
        long revision = fields.getLong();
        long encryptedBytes = fields.getLong();
        byte[] trailer = trailer(revision, encryptedBytes);
        if (encryptedBytes < 0
                || encryptedBytes != end - trailer.length
                || !Arrays.equals(trailer, read(file, encryptedBytes, trailer.length))) {
            throw FileCipher.damaged(file.toString(), null);
        }
        try (InputStream in = Files.newInputStream(file)) {
            return new EncryptedSnapshot(file, FileCipher.masterKeyOf(file.toString(), in), revision, encryptedBytes);
        }
    }

    /// Verifies this snapshot, and writes it unencrypted to a new file that only its owner can
    /// read. After a failure, the caller must delete that file.
    public void decrypt(FileCipher cipher, Path target) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file));
                OutputStream out = create(target)) {
            cipher.decrypt(file.toString(), label(revision), new Prefix(in, encryptedBytes), out);
        }
        SnapshotFile.verify(file);
    }

    private static String label(long revision) {
        return "snapshot at revision " + revision;
    }

    private static byte[] trailer(long revision, long encryptedBytes) {
        int zeros = Math.floorMod(-encryptedBytes - FIELDS_BYTES, SnapshotFile.SECTOR_BYTES);
        byte[] trailer = new byte[zeros + FIELDS_BYTES];
        ByteBuffer.wrap(trailer, zeros, FIELDS_BYTES).putLong(revision).putLong(encryptedBytes);
        return trailer;
    }

    private static byte[] read(Path file, long offset, int length) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(offset);
            return in.readNBytes(length);
        }
    }

    private static OutputStream create(Path file) throws IOException {
        return Files.newOutputStream(Files.createFile(
                file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))));
    }

    /// The first bytes of another stream.
    private static final class Prefix extends InputStream {
        private final InputStream in;
        private long remainingBytes;

        Prefix(InputStream in, long sizeBytes) {
            this.in = in;
            this.remainingBytes = sizeBytes;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int count = remainingBytes == 0 ? -1 : in.read(buffer, offset, (int) Math.min(length, remainingBytes));
            remainingBytes -= Math.max(count, 0);
            return count;
        }
    }
}
