package io.althing.feature.config.service.secret;

import io.althing.feature.config.state.ConfigRefusal;
import io.althing.feature.config.state.model.DataKey;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.secret.MasterKeys;
import io.althing.platform.state.AesGcm;
import io.althing.store.data.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.AEADBadTagException;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Encrypts and decrypts secrets in configuration files. A marked secret
/// `{althing-encrypt}TEXT{/althing-encrypt}` becomes `{cipher:NUMBER:BASE64}`, where NUMBER
/// identifies the data key. TEXT is encrypted exactly as it is written in the file, including its
/// escapes.
///
/// The marks contain the name of the product, so that no file has them by accident. A shorter mark,
/// such as `{secret:`, occurs in Spring's placeholders and in YAML. Libraries that write
/// properties, JSON or XML escape none of the characters in the marks.
///
/// The cipher is AES-256-GCM. The path of the namespace is authenticated, so a secret that is
/// copied into another namespace cannot be decrypted there. Thread-safe; methods that declare an
/// `IOException` may block.
public final class Secrets {
    private static final String CLEAR_START = "{althing-encrypt}";
    private static final String CLEAR_END = "{/althing-encrypt}";

    /// Matches a marked secret. It also matches a secret without an end mark, so that the text is
    /// scanned only once.
    private static final Pattern CLEAR =
            Pattern.compile(Pattern.quote(CLEAR_START) + "(.*?)(" + Pattern.quote(CLEAR_END) + "|\\z)", Pattern.DOTALL);

    /// Matches text that looks like a mark but is not spelled exactly like one.
    private static final Pattern MISTYPED = Pattern.compile(
            "(?!" + Pattern.quote(CLEAR_START) + "|" + Pattern.quote(CLEAR_END) + ")\\{ ?/?(?i:althing[-_ ]?encrypt)");

    private static final int KEY_BYTES = 32;
    private static final int CACHE_MAX = 10_000;

    private final @Nullable MasterKeys masterKeys;
    private final RandomGenerator random;

    /// A cache of decrypted data keys. Decrypting a key may need a call to another process that has
    /// the master key.
    private final Map<DataKey, SecretKey> dataKeys = new ConcurrentHashMap<>();

    /// @param masterKeys the master keys; null if the member has none
    /// @param random generates keys and nonces; it must be thread-safe
    public Secrets(@Nullable MasterKeys masterKeys, RandomGenerator random) {
        this.masterKeys = masterKeys;
        this.random = random;
    }

    /// Returns the instance that all features and protocols of a member share.
    public static Secrets of(ProtocolContext context) {
        return context.shared(Secrets.class, _ -> new Secrets(null, new SecureRandom()));
    }

    /// Returns whether there are master keys.
    public boolean isOn() {
        return masterKeys != null;
    }

    /// Returns the master keys.
    ///
    /// @throws IOException if the member has none; the message says what to do
    public MasterKeys masterKeys() throws IOException {
        if (masterKeys == null) {
            throw new IOException("secrets need a master key: start each member with --secret-keys");
        }
        return masterKeys;
    }

    /// Returns the error for a request that failed because a master key could not be used. Its kind
    /// is `UNAVAILABLE`, because another member may have the key.
    public static RequestException unavailable(NamespaceId namespace, IOException problem) {
        String text =
                "the secrets of " + namespace.path() + " cannot be encrypted or decrypted: " + problem.getMessage();
        return RequestErrors.withReason(ErrorKind.UNAVAILABLE, text, ConfigRefusal.NO_MASTER_KEY.name());
    }

    /// Returns whether a text contains the start or end mark of a secret that is not encrypted yet.
    public static boolean hasClear(String text) {
        return text.contains(CLEAR_START) || text.contains(CLEAR_END);
    }

    /// Returns the number of the first line that has a mistyped mark, counted from 1, or 0 if there
    /// is none.
    public static long lineOfMistypedMark(String text) {
        var matcher = MISTYPED.matcher(text);
        return matcher.find() ? text.substring(0, matcher.end()).lines().count() : 0;
    }

    /// Returns the positions in a text that belong to a marked or an encrypted secret.
    public static BitSet positions(String text) {
        var positions = new BitSet();
        for (Pattern pattern : List.of(CLEAR, DataKey.SECRET)) {
            pattern.matcher(text).results().forEach(secret -> positions.set(secret.start(), secret.end()));
        }
        return positions;
    }

    public static boolean hasEncrypted(String text) {
        return DataKey.SECRET.matcher(text).find();
    }

    /// Generates a random data key, and returns it encrypted with the current master key.
    public DataKey newKey(long number) throws IOException {
        byte[] key = new byte[KEY_BYTES];
        random.nextBytes(key);
        return wrapped(number, key);
    }

    /// Returns the same data key, encrypted with the current master key.
    public DataKey rewrap(DataKey key) throws IOException {
        return wrapped(key.number(), key(key).getEncoded());
    }

    private DataKey wrapped(long number, byte[] key) throws IOException {
        String masterKey = masterKeys().current();
        return new DataKey(number, masterKey, Bytes.wrap(masterKeys().wrap(masterKey, key)));
    }

    private SecretKey key(DataKey dataKey) throws IOException {
        var known = dataKeys.get(dataKey);
        if (known == null) {
            byte[] key =
                    masterKeys().unwrap(dataKey.masterKey(), dataKey.wrapped().array());
            known = new SecretKeySpec(key, "AES");
            if (dataKeys.size() >= CACHE_MAX) {
                dataKeys.clear();
            }
            dataKeys.put(dataKey, known);
        }
        return known;
    }

    /// Returns the file with all marked secrets encrypted.
    ///
    /// @throws IllegalArgumentException if the marks are not in pairs. The message continues a
    ///     sentence whose subject is the file
    public NamespaceFile encrypt(NamespaceId namespace, DataKey dataKey, NamespaceFile file) throws IOException {
        String text = file.text();
        var key = key(dataKey);
        var matcher = CLEAR.matcher(text);
        var result = new StringBuilder(text.length() + 128);
        while (matcher.find()) {
            if (matcher.group(2).isEmpty() || hasClear(matcher.group(1))) {
                throw new IllegalArgumentException("has a " + CLEAR_START + " without its " + CLEAR_END);
            }
            byte[] encrypted = encrypt(namespace, key, matcher.group(1));
            String encoded = Base64.getUrlEncoder().withoutPadding().encodeToString(encrypted);
            matcher.appendReplacement(result, "{cipher:" + dataKey.number() + ":" + encoded + "}");
        }
        String encrypted = matcher.appendTail(result).toString();
        if (hasClear(encrypted)) {
            throw new IllegalArgumentException("has a " + CLEAR_END + " without its " + CLEAR_START);
        }
        return file.withText(encrypted);
    }

    private byte[] encrypt(NamespaceId namespace, SecretKey key, String text) {
        byte[] nonce = new byte[AesGcm.NONCE_BYTES];
        random.nextBytes(nonce);
        return AesGcm.seal(key, namespace.path(), nonce, text.getBytes(StandardCharsets.UTF_8));
    }

    /// Returns the text with all secrets of this namespace decrypted. Secrets of other namespaces
    /// stay encrypted.
    ///
    /// @param keys all data keys of the namespace
    public String decrypt(NamespaceId namespace, List<DataKey> keys, String text) throws IOException {
        var matcher = DataKey.SECRET.matcher(text);
        var result = new StringBuilder(text.length());
        while (matcher.find()) {
            String secret = decrypt(namespace, keys, matcher);
            matcher.appendReplacement(result, Matcher.quoteReplacement(secret == null ? matcher.group() : secret));
        }
        return matcher.appendTail(result).toString();
    }

    /// Finds the encrypted secrets of this namespace in a text. Returns a map from each encrypted
    /// form to its plain text, in the order of the text. Empty secrets are omitted.
    ///
    /// @param keys all data keys of the namespace
    public Map<String, String> find(NamespaceId namespace, List<DataKey> keys, String text) throws IOException {
        var found = new LinkedHashMap<String, String>();
        var matcher = DataKey.SECRET.matcher(text);
        while (matcher.find()) {
            String secret = decrypt(namespace, keys, matcher);
            if (secret != null && !secret.isEmpty()) {
                found.put(matcher.group(), secret);
            }
        }
        return found;
    }

    /// Returns the text between the marks that make [#encrypt] treat it as a secret.
    public static String clear(String text) {
        return CLEAR_START + text + CLEAR_END;
    }

    /// Returns whether a text has an encrypted secret that is damaged or belongs to another
    /// namespace.
    public boolean hasForeign(NamespaceId namespace, List<DataKey> keys, String text) throws IOException {
        var matcher = DataKey.SECRET.matcher(text);
        while (matcher.find()) {
            if (decrypt(namespace, keys, matcher) == null) {
                return true;
            }
        }
        return false;
    }

    private @Nullable String decrypt(NamespaceId namespace, List<DataKey> keys, Matcher matcher) throws IOException {
        long number = Long.parseLong(matcher.group(1));
        for (DataKey each : keys) {
            if (each.number() == number) {
                return decrypt(namespace, key(each), matcher.group(2));
            }
        }
        return null;
    }

    private static @Nullable String decrypt(NamespaceId namespace, SecretKey key, String encoded) {
        try {
            byte[] encrypted = Base64.getUrlDecoder().decode(encoded);
            return new String(AesGcm.open(key, namespace.path(), encrypted), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException | AEADBadTagException _) {
            return null;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has AES", e);
        }
    }
}
