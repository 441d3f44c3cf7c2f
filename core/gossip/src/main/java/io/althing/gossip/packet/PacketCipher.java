package io.althing.gossip.packet;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Encrypts and decrypts gossip packets with AES-GCM, and rejects replayed packets. Not
/// thread-safe.
///
/// A packet consists of the format version, a random id of the sending process, the time in
/// microseconds, and the encrypted messages.
///
/// AES-GCM needs a unique nonce for each packet, and random nonces would repeat if thousands of
/// agents used one key. So each process derives its own key from the shared key and its id, and
/// uses the time as the nonce. The time also limits how long a receiver must remember packets. For
/// this, the clocks of agents must differ by at most [#CLOCK_DIFFERENCE_MICROS].
public final class PacketCipher {
    public static final int SESSION_BYTES = 12;
    public static final long CLOCK_DIFFERENCE_MICROS = TimeUnit.MINUTES.toMicros(5);

    private static final int TAG_BYTES = 16;
    private static final int HEAD_BYTES = 1 + SESSION_BYTES + Long.BYTES;

    /// How much longer a packet is than its messages.
    public static final int OVERHEAD_BYTES = HEAD_BYTES + TAG_BYTES;

    private static final byte VERSION = 1;
    private static final byte[] PURPOSE = "althing gossip".getBytes(StandardCharsets.UTF_8);

    private final byte[] session;
    private final Map<ByteBuffer, Sender> senders = new HashMap<>();
    private final Map<PacketError, Long> errors = new EnumMap<>(PacketError.class);
    private GossipKeys keys;
    private SecretKeySpec ownKey;
    private long lastMicros;
    private long nextCleanupMicros;

    /// What is remembered about one sending process.
    ///
    /// @param key the sender's derived key. It is null after the shared keys have changed, until
    ///     the sender's next packet
    private record Sender(@Nullable SecretKeySpec key, ReplayWindow window) {}

    /// Creates the cipher of this process.
    ///
    /// @param session the id of this process: [#SESSION_BYTES] random bytes, new at each start
    public PacketCipher(GossipKeys keys, byte[] session) {
        this.session = session.clone();
        this.keys = keys;
        this.ownKey = derivedKey(keys.all().getFirst(), session);
    }

    /// Replaces the shared keys.
    public void replaceKeys(GossipKeys changed) {
        keys = changed;
        // Forget the derived keys, so that each sender must use a key that is still accepted. Keep the replay
        // windows.
        senders.replaceAll((_, sender) -> new Sender(null, sender.window));
        ownKey = derivedKey(changed.all().getFirst(), session);
    }

    /// How many packets were dropped for this reason.
    public long count(PacketError error) {
        return errors.getOrDefault(error, 0L);
    }

    private static SecretKeySpec derivedKey(byte[] shared, byte[] session) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(shared, "HmacSHA256"));
            mac.update(PURPOSE);
            return new SecretKeySpec(mac.doFinal(session), "AES");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HMAC-SHA256", e);
        }
    }

    /// Encrypts encoded messages, and returns the packet.
    ///
    /// @param nowMicros the current time in microseconds since 1970
    public byte[] seal(byte[] messages, long nowMicros) {
        lastMicros = Math.max(lastMicros + 1, nowMicros);
        byte[] head = ByteBuffer.allocate(HEAD_BYTES)
                .put(VERSION)
                .put(session)
                .putLong(lastMicros)
                .array();
        try {
            byte[] packet = new byte[messages.length + OVERHEAD_BYTES];
            System.arraycopy(head, 0, packet, 0, HEAD_BYTES);
            cipher(Cipher.ENCRYPT_MODE, ownKey, lastMicros, head)
                    .doFinal(messages, 0, messages.length, packet, HEAD_BYTES);
            return packet;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES-GCM", e);
        }
    }

    private static Cipher cipher(int mode, SecretKeySpec key, long micros, byte[] head)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        byte[] nonce = ByteBuffer.allocate(12).putLong(micros).array();
        cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
        cipher.updateAAD(head);
        return cipher;
    }

    /// Counts a packet that was opened, but whose messages cannot be read.
    public void countMalformed() {
        dropped(PacketError.MALFORMED);
    }

    /// Decrypts a packet, and returns its encoded messages. Returns null, and counts the reason, if
    /// the packet must be dropped.
    public byte @Nullable [] open(byte[] packet, long nowMicros) {
        if (packet.length < OVERHEAD_BYTES || packet[0] != VERSION) {
            return dropped(PacketError.MALFORMED);
        }
        ByteBuffer in = ByteBuffer.wrap(packet, 1, HEAD_BYTES - 1);
        byte[] id = new byte[SESSION_BYTES];
        in.get(id);
        long micros = in.getLong();
        // Compare without subtracting the packet's time, because a forged value could cause an overflow.
        if (micros < nowMicros - CLOCK_DIFFERENCE_MICROS || micros > nowMicros + CLOCK_DIFFERENCE_MICROS) {
            return dropped(PacketError.WRONG_TIME);
        }
        forgetSenders(nowMicros);
        ByteBuffer key = ByteBuffer.wrap(id);
        Sender sender = senders.get(key);
        if (sender != null && sender.key != null) {
            byte[] messages = decrypt(packet, sender.key, micros);
            if (messages != null) {
                return sender.window.accept(micros) ? messages : dropped(PacketError.REPLAYED);
            }
        }
        ReplayWindow window = sender == null ? new ReplayWindow() : sender.window;
        for (byte[] shared : keys.all()) {
            SecretKeySpec derived = derivedKey(shared, id);
            byte[] messages = decrypt(packet, derived, micros);
            if (messages != null) {
                senders.put(key, new Sender(derived, window));
                return window.accept(micros) ? messages : dropped(PacketError.REPLAYED);
            }
        }
        return dropped(PacketError.FORGED);
    }

    private static byte @Nullable [] decrypt(byte[] packet, SecretKeySpec key, long micros) {
        byte[] head = Arrays.copyOf(packet, HEAD_BYTES);
        try {
            return cipher(Cipher.DECRYPT_MODE, key, micros, head)
                    .doFinal(packet, HEAD_BYTES, packet.length - HEAD_BYTES);
        } catch (AEADBadTagException e) {
            return null;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES-GCM", e);
        }
    }

    private byte @Nullable [] dropped(PacketError error) {
        errors.merge(error, 1L, Long::sum);
        return null;
    }

    /// Forgets senders that have been silent for long. Their old packets cannot be replayed,
    /// because their timestamps are no longer accepted.
    private void forgetSenders(long nowMicros) {
        if (nowMicros >= nextCleanupMicros) {
            nextCleanupMicros = nowMicros + CLOCK_DIFFERENCE_MICROS;
            senders.values().removeIf(sender -> sender.window.last() < nowMicros - 2 * CLOCK_DIFFERENCE_MICROS);
        }
    }
}
