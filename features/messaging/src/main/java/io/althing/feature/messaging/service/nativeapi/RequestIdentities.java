package io.althing.feature.messaging.service.nativeapi;

import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.PublishRequest;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.feature.messaging.state.model.RequestIdentity;
import io.althing.feature.messaging.state.model.RequestIdentity.Sequence;
import io.althing.platform.encoding.Fingerprints;
import io.althing.store.auth.Caller;
import io.althing.store.data.Digests;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives from a request of the native API how its repetitions are recognised.
final class RequestIdentities {
    private static final int PRODUCER_HASH_BYTES = 16;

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
        byte[] hash = Digests.sha256().digest(scoped.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(hash, 0, PRODUCER_HASH_BYTES);
    }

    /// Returns the identity of a request, or null if it has no number.
    static @Nullable RequestIdentity of(Caller caller, PublishRequest request) {
        return of(Stream.of(number(caller, request)), () -> Fingerprints.ofRequest(content(request)));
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
                        : Fingerprints.ofRequest(request.toBuilder()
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
}
