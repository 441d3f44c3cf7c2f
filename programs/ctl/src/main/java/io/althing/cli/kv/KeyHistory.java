package io.althing.cli.kv;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ChangesGrpc;
import io.althing.api.v1.ListVersionsRequest;
import io.althing.api.v1.ListVersionsResponse;
import io.althing.api.v1.PastChange;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/// Reads and formats the history of a key, a znode, a Consul key or a service.
final class KeyHistory {
    static final String KIND_HELP = "key (the default), znode, consul-key or service";

    private KeyHistory() {}

    /// Returns the pages of a history as a lazy stream, the newest first.
    static Stream<ListVersionsResponse> pages(Althing althing, String kind, Bytes name) {
        var request = ListVersionsRequest.newBuilder().setKind(kind).setName(ByteString.copyFrom(name.toArray()));
        Function<String, ListVersionsResponse> read = page -> althing.call(
                        ChangesGrpc.getVersionsMethod(), request.setPage(page).build())
                .await();
        return Stream.iterate(
                read.apply(""),
                Objects::nonNull,
                last -> last.getNextPage().isEmpty() ? null : read.apply(last.getNextPage()));
    }

    static Bytes bytes(ByteString wire) {
        return Bytes.of(wire.toByteArray());
    }

    /// Says who made a change and how, such as "by ann via etcd".
    static String author(PastChange change) {
        String user = change.getUser().isEmpty() ? "" : " by " + change.getUser();
        String protocol = change.getProtocol().isEmpty() ? "" : " via " + change.getProtocol();
        String cause = switch (change.getCause()) {
            case LEASE_ENDED -> "lease or session ended";
            case LEASE_EXPIRED -> "lease or session expired";
            case REQUEST, UNRECOGNIZED -> "";
        };
        return EscapedText.line((cause + user + protocol).strip());
    }

    /// Adds the time, the user, the protocol and the cause of a change, if they were recorded.
    static Json withAuthor(Json json, PastChange change) {
        Json named = json.with("instance", change.getInstance().isEmpty() ? null : change.getInstance());
        return change.getAtMillis() == 0
                ? named
                : named.with("at", Instant.ofEpochMilli(change.getAtMillis()))
                        .with("user", change.getUser())
                        .with("protocol", change.getProtocol())
                        .with("cause", change.getCause());
    }
}
