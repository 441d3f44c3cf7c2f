package io.althing.cli.kv;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ChangesGrpc;
import io.althing.api.v1.FindNamesRequest;
import io.althing.api.v1.FoundNames;
import io.althing.api.v1.ListVersionsRequest;
import io.althing.api.v1.ListVersionsResponse;
import io.althing.api.v1.PastChange;
import io.althing.api.v1.PastVersion;
import io.althing.api.v1.SearchGrpc;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.kv.Bytes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Reads and formats the history of a key, a znode, a Consul key or a service.
final class KeyHistory {
    static final String KIND_HELP = "key, znode, consul-key or service; by default the first that has the name";

    private static final List<String> KINDS = List.of("key", "znode", "consul-key", "service");

    /// The commands that show the histories of other kinds of name, by the labels of the search.
    private static final Map<String, String> OTHER_HISTORIES =
            Map.of("config", "config history", "stack", "state history", "object", "object history");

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

    /// Returns the kinds in which a name has a history that the user may read, as a lazy stream.
    ///
    /// @param given the value of `--kind`. Unless it is empty, it is the only result
    static Stream<String> kindsOf(Althing althing, String given, Bytes name, Predicate<PastVersion> isWanted) {
        return given.isEmpty()
                ? KINDS.stream().filter(kind -> has(althing, kind, name, Long.MAX_VALUE, isWanted))
                : Stream.of(given);
    }

    /// Returns the other kinds in which a name exists, or has changed lately.
    static List<String> otherKindsOf(Althing althing, String shown, Bytes name) {
        return KINDS.stream()
                .filter(kind -> !kind.equals(shown) && has(althing, kind, name, 1, _ -> true))
                .toList();
    }

    private static boolean has(
            Althing althing, String kind, Bytes name, long pagesMax, Predicate<PastVersion> isWanted) {
        try {
            return pages(althing, kind, name)
                    .limit(pagesMax)
                    .anyMatch(page -> page.getVersionsList().stream().anyMatch(isWanted));
        } catch (AccessDeniedException | InvalidRequestException _) {
            // The user may not read this kind, or the name is not valid in it.
            return false;
        }
    }

    /// Returns the failure for a name without a history. If the name is something that keeps its
    /// history elsewhere or has none, the message says so.
    static CommandFailure notFound(Althing althing, String given, Bytes name) {
        String shown = "'" + EscapedText.escaped(name) + "'";
        String text = EscapedText.of(name).orElse("");
        if (given.isEmpty() && !text.isEmpty() && text.length() <= 256) {
            var request = FindNamesRequest.newBuilder().setText(text).build();
            for (FoundNames found :
                    althing.call(SearchGrpc.getFindMethod(), request).await().getKindsList()) {
                if (found.getNamesList().contains(ByteString.copyFromUtf8(text)) && !KINDS.contains(found.getKind())) {
                    return CommandFailure.failed(shown + " is of the kind " + found.getKind() + "; "
                            + (OTHER_HISTORIES.get(found.getKind()) instanceof String command
                                    ? "`althing ctl " + command + "` shows its history"
                                    : "the cluster keeps no history of that kind"));
                }
            }
        }
        if (given.isEmpty()) {
            // Report a missing permission, which would otherwise look like a missing history.
            List<AccessDeniedException> refusals = new ArrayList<>();
            KINDS.forEach(kind -> refusal(althing, kind, name).ifPresent(refusals::add));
            if (refusals.size() == KINDS.size()) {
                throw refusals.getFirst();
            }
        }
        return CommandFailure.failed("there is no " + (given.isEmpty() ? "key" : given) + " " + shown
                + (given.isEmpty() ? ", nor a znode, Consul key or service of this name that you may read" : "")
                + ", and the cluster has no history of it; `althing ctl ls` shows the keys, and"
                + " `althing ctl changes` what has changed");
    }

    private static Optional<AccessDeniedException> refusal(Althing althing, String kind, Bytes name) {
        try {
            var _ = pages(althing, kind, name);
            return Optional.empty();
        } catch (AccessDeniedException e) {
            return Optional.of(e);
        }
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
