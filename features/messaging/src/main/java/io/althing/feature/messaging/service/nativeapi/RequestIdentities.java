package io.althing.feature.messaging.service.nativeapi;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.PublishRequest;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.feature.messaging.state.model.RequestIdentity;
import io.althing.feature.messaging.state.model.RequestIdentity.Sequence;
import io.althing.store.auth.Caller;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives from a request of the native API how its repetitions are recognised.
public final class RequestIdentities {
    private static final int PRODUCER_HASH_BYTES = 16;
    private static final int BUFFER_BYTES = 512;

    private RequestIdentities() {}

    /// Returns the key under which a producer's requests are deduplicated: a hash of the user and
    /// the producer's name. One user therefore cannot make another user's request look like a
    /// repetition. Nor can a client produce the key of a transaction, which contains a slash.
    static String producer(Caller caller, String name) {
        MessagingNames.checkText("name of a producer", name, MessagingNames.PRODUCER_LENGTH_MAX);
        if (name.isEmpty()) {
            return "";
        }
        // The separator is unambiguous, because a name cannot contain a line break.
        String scoped = Objects.requireNonNullElse(caller.user(), "") + "\n" + name;
        byte[] hash = sha256().digest(scoped.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(hash, 0, PRODUCER_HASH_BYTES);
    }

    /// Returns the identity of a request, or null if it has no number.
    static @Nullable RequestIdentity of(Caller caller, PublishRequest request) {
        return of(Stream.of(number(caller, request)), () -> digest(content(request)));
    }

    /// Returns the identity of a commit, or null if neither the commit nor its messages have a
    /// number.
    ///
    /// @param outer the digest of the request that the commit is a part of; 0 if there is none
    static @Nullable RequestIdentity of(Caller caller, CommitRequest request, long outer) {
        var own = new Sequence(
                producer(caller, request.getProducer()), request.getSequence(), request.getAnsweredBelow());
        List<PublishRequest> parts = request.getMessagesList();
        return of(
                Stream.concat(Stream.of(own), parts.stream().map(each -> number(caller, each))),
                () -> outer != 0
                        ? outer
                        : digest(request.toBuilder()
                                .clearAnsweredBelow()
                                .clearMessages()
                                .addAllMessages(parts.stream()
                                        .map(RequestIdentities::content)
                                        .toList())
                                .build()));
    }

    private static @Nullable RequestIdentity of(Stream<Sequence> numbers, LongSupplier digest) {
        var named = numbers.filter(each -> !each.producer().isEmpty()).toList();
        return named.isEmpty() ? null : new RequestIdentity(digest.getAsLong(), named);
    }

    private static Sequence number(Caller caller, PublishRequest request) {
        return new Sequence(producer(caller, request.getProducer()), request.getSequence(), request.getAnsweredBelow());
    }

    /// Returns a request without the field that may differ between its attempts.
    private static PublishRequest content(PublishRequest request) {
        return request.toBuilder().clearAnsweredBelow().build();
    }

    /// Returns a hash of a request's type and content, which is never 0. It is taken from the wire
    /// form, because each attempt gets other defaults, such as the time of its messages.
    public static long digest(Message request) {
        MessageDigest digest = sha256();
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
        return ByteBuffer.wrap(digest.digest()).getLong() | 1;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
