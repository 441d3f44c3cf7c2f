package io.althing.platform.encoding;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.althing.store.data.Bytes;
import io.althing.store.data.Digests;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;

/// Computes short hashes of requests. If a client sends a request id a second time, the hash shows
/// whether that is a retry or a different request. A fingerprint is never 0, so 0 can stand for an
/// unknown fingerprint.
public final class Fingerprints {
    private static final int BUFFER_BYTES = 512;

    private Fingerprints() {}

    public static long of(Bytes content) {
        return shortened(Digests.sha256().digest(content.array()));
    }

    /// Returns the fingerprint of a request's type and content. It is taken from the wire form,
    /// because each attempt gets other defaults, such as the time of its messages.
    public static long ofRequest(Message request) {
        MessageDigest digest = Digests.sha256();
        var out = CodedOutputStream.newInstance(
                new DigestOutputStream(OutputStream.nullOutputStream(), digest), BUFFER_BYTES);
        // A client may send the entries of a map in another order each time.
        out.useDeterministicSerialization();
        try {
            out.writeStringNoTag(request.getClass().getSimpleName());
            request.writeTo(out);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return shortened(digest.digest());
    }

    private static long shortened(byte[] hash) {
        return ByteBuffer.wrap(hash).getLong() | 1;
    }
}
