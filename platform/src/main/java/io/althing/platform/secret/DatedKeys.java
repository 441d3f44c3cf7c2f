package io.althing.platform.secret;

import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/// Master keys from a file, each named after the day (UTC) from which it is used. With a future
/// date, an operator can distribute a new key to all members before any of them uses it. The file
/// is reloaded when it changes.
final class DatedKeys implements MasterKeys {
    private static final System.Logger LOG = System.getLogger(DatedKeys.class.getName());

    /// The AES key wrap algorithm of RFC 3394, which detects a wrong key when it unwraps.
    private static final String WRAPPING = "AESWrap";

    private static final int FINGERPRINTED_BYTES = 32;
    private static final int FINGERPRINT_BYTES = 8;

    interface Source {
        /// Reads the keys, by their dates in the form `2027-01-31`.
        Map<String, SecretKey> read() throws IOException;
    }

    private final Path file;
    private final Source source;
    private final InstantSource clock;
    private volatile Loaded loaded;

    /// The time alone would miss a write that follows the file's truncation within one tick of the
    /// clock, as in a copy.
    private record FileStamp(FileTime modified, long sizeBytes) {}

    private record Loaded(FileStamp stamp, SortedMap<LocalDate, SecretKey> keys) {}

    /// Loads the keys for the first time.
    ///
    /// @throws IOException if the file cannot be read or has no keys
    DatedKeys(Path file, Source source, InstantSource clock) throws IOException {
        this.file = file;
        this.source = source;
        this.clock = clock;
        this.loaded = load(stamp());
    }

    private FileStamp stamp() {
        try {
            var attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return new FileStamp(attributes.lastModifiedTime(), attributes.size());
        } catch (IOException _) {
            // The error is reported when the file is read.
            return new FileStamp(FileTime.fromMillis(0), 0);
        }
    }

    private Loaded load(FileStamp stamp) throws IOException {
        var keys = new TreeMap<LocalDate, SecretKey>();
        try {
            source.read().forEach((date, key) -> keys.put(LocalDate.parse(date), key));
        } catch (NoSuchFileException e) {
            throw new IOException("cannot read master keys: there is no such file as " + e.getFile(), e);
        } catch (IOException e) {
            throw new IOException("cannot read the master keys in " + file + ": " + FileErrors.explain(e), e);
        } catch (DateTimeParseException e) {
            throw new IOException(
                    "the master keys in " + file + " must be named by the day from which they are used, such as"
                            + " 2027-01-31, not " + e.getParsedString(),
                    e);
        }
        if (keys.isEmpty()) {
            throw new IOException("there is no master key in " + file);
        }
        return new Loaded(stamp, keys);
    }

    private SortedMap<LocalDate, SecretKey> keys() {
        var stamp = stamp();
        var known = loaded;
        if (!stamp.equals(known.stamp)) {
            try {
                loaded = load(stamp);
            } catch (IOException e) {
                // Keep the old keys but store the new stamp, so that each change of the file is logged only once.
                loaded = new Loaded(stamp, known.keys);
                LOG.log(
                        System.Logger.Level.WARNING,
                        "event=secret_keys_unreadable reason=\"{0}\"",
                        FileErrors.explain(e));
            }
        }
        return loaded.keys;
    }

    /// Returns the newest key whose date is today or earlier. If all dates are in the future,
    /// returns the earliest key.
    @Override
    public String current() {
        var keys = keys();
        var tomorrow = LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC).plusDays(1);
        var used = keys.headMap(tomorrow);
        return (used.isEmpty() ? keys.firstKey() : used.lastKey()).toString();
    }

    private SecretKey key(String name) throws IOException {
        for (Map.Entry<LocalDate, SecretKey> each : keys().entrySet()) {
            if (each.getKey().toString().equals(name)) {
                return each.getValue();
            }
        }
        throw new IOException("there is no master key " + name + " in " + file + ": add it to that file");
    }

    @Override
    public byte[] wrap(String masterKey, byte[] dataKey) throws IOException {
        try {
            var cipher = Cipher.getInstance(WRAPPING);
            cipher.init(Cipher.WRAP_MODE, key(masterKey));
            return cipher.wrap(new SecretKeySpec(dataKey, "AES"));
        } catch (GeneralSecurityException e) {
            throw new IOException("the master key " + masterKey + " in " + file + " cannot encrypt: " + e, e);
        }
    }

    /// The key wrap algorithm is deterministic, so the same key always gives the same result.
    @Override
    public String fingerprint(String masterKey) throws IOException {
        return HexFormat.of().formatHex(wrap(masterKey, new byte[FINGERPRINTED_BYTES]), 0, FINGERPRINT_BYTES);
    }

    @Override
    public byte[] unwrap(String masterKey, byte[] wrapped) throws IOException {
        try {
            var cipher = Cipher.getInstance(WRAPPING);
            cipher.init(Cipher.UNWRAP_MODE, key(masterKey));
            return cipher.unwrap(wrapped, "AES", Cipher.SECRET_KEY).getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    "the master key " + masterKey + " in " + file
                            + " is not the one that encrypted the data: copy the right key from another member or"
                            + " from your own copy",
                    e);
        }
    }
}
