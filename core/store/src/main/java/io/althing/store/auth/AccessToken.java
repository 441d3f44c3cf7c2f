package io.althing.store.auth;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import java.util.Arrays;
import java.util.List;

/// A secret that a client sends instead of a password, and that expires. Only hashes of the secret
/// are stored. The secret is long and random, so a fast hash is enough.
///
/// @param hash the SHA-256 hash of the secret
/// @param signingKey the SHA-1 hash of the secret, with which the signatures of RocketMQ's and
///     Apollo's clients are verified. They sign with HMAC-SHA1, which first hashes a key of more
///     than 64 bytes, so this hash works in place of the secret. It is empty for an ID token of
///     OpenID Connect
/// @param createdMillis the time of creation, in milliseconds since 1970
public record AccessToken(
        String name, Kind kind, Bytes hash, Bytes signingKey, long createdMillis, long expiresMillis) {
    /// Where a token comes from. The position of each constant is stored.
    public enum Kind {
        /// A token for a program.
        PROGRAM,
        /// The previous secret of a rotated token, which stays valid for a short time.
        REPLACED,
        /// The token that a person gets by signing in.
        SESSION,
        /// An ID token of the OpenID provider that a member has verified.
        ID_TOKEN;

        public boolean isOfPerson() {
            return this == SESSION || this == ID_TOKEN;
        }
    }

    /// Returns the number by which a [Caller] refers to this token. It is always negative.
    public long id() {
        return idOf(hash);
    }

    public static long idOf(Bytes hash) {
        return new ByteReader(Arrays.copyOf(hash.array(), Long.BYTES)).readLong() | Long.MIN_VALUE;
    }

    AccessToken replacedUntil(long millis) {
        return new AccessToken(name, Kind.REPLACED, hash, signingKey, createdMillis, Math.min(millis, expiresMillis));
    }

    public ByteWriter write(ByteWriter out) {
        out.writeText(name)
                .writeByte(List.of(Kind.values()).indexOf(kind))
                .writeBytes(hash)
                .writeBytes(signingKey);
        return out.writeLong(createdMillis).writeLong(expiresMillis);
    }

    public static AccessToken read(ByteReader in) {
        String name = in.readText();
        int kind = in.readByte();
        if (kind >= Kind.values().length) {
            throw new IllegalArgumentException("unknown kind of token: " + kind);
        }
        return new AccessToken(name, Kind.values()[kind], in.readBytes(), in.readBytes(), in.readLong(), in.readLong());
    }

    /// Returns a description without the hashes.
    @Override
    public String toString() {
        return "AccessToken[" + name + "]";
    }
}
