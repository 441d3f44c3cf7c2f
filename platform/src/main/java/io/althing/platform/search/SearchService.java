package io.althing.platform.search;

import io.althing.api.v1.FindNamesRequest;
import io.althing.api.v1.FindNamesResponse;
import io.althing.api.v1.FoundNames;
import io.althing.api.v1.SearchGrpc;
import io.althing.node.Member;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.OwnState;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.ReadQueue;
import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.auth.Team;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.Limit;
import io.althing.store.memory.HeapShare;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;

/// Implements `althing.v1.Search`. There is no index: a search scans a limited number of names of
/// each kind. All searches share one thread, so that they cannot delay other requests.
public final class SearchService extends SearchGrpc.SearchImplBase {
    @Limit(of = "text of a search", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int TEXT_LENGTH_MAX = 256;

    @Limit(
            of = "names of one kind that a search returns",
            per = Limit.Per.REQUEST,
            beyond = "the response says that there are more")
    private static final int FOUND_MAX = 8;

    @Limit(
            of = "names of one kind that a search examines",
            per = Limit.Per.REQUEST,
            beyond = "others are found by their beginning only")
    private static final int EXAMINED_MAX = 20_000;

    /// The time that a search may spend on matching names that the user may not see. Checking a
    /// permission can require reading a large row. The limit is a time, because a limit in bytes
    /// would reveal exactly whether a hidden name matches.
    @Limit(
            of = "time in which a search skips names of one kind that its user may not read",
            per = Limit.Per.REQUEST,
            beyond = "the response says that it is partial")
    private static final Duration SKIPPING_MAX = Duration.ofMillis(500);

    @Limit(
            of = "time in which a search skips other teams' names of one kind",
            per = Limit.Per.REQUEST,
            beyond = "the response says that it is partial")
    private static final Duration OTHER_TEAMS_MAX = Duration.ofSeconds(3);

    @Limit(
            of = "name that a search finds",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "it is not found")
    private static final int NAME_BYTES_MAX = 1_024;

    @Limit(
            of = "searches that wait at one member",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "try later; the busiest users are refused at 7/8 of the limit")
    private static final int WAITING_MAX = 32;

    private static final List<NameSource> OF_CLUSTER = List.of(
            new NameSource(
                    "key",
                    SearchService::keys,
                    (scope, key) -> scope.may(ReadPermission.of(PermissionSpace.KEYS, key))),
            ofRoot("user", scope -> scope.store().auth().users().keySet()),
            ofRoot("role", scope -> scope.store().auth().roles().keySet()));

    private final Member member;
    private final List<NameSource> sources;
    private final ReadQueue searches;

    public SearchService(Member member, List<NameSource> ofFeatures, ThreadFactory threads) {
        this.member = member;
        this.sources = Stream.concat(OF_CLUSTER.stream(), ofFeatures.stream()).toList();
        this.searches = ReadQueue.withThreads("search", 1, threads, WAITING_MAX, member.memory(HeapShare.WORK));
    }

    private static Stream<Bytes> keys(NameSource.Scope scope, String prefix) {
        return scope
                .store()
                .rangeUnchecked(RangeQuery.withoutValues(KeyRange.prefix(Bytes.utf8(prefix)), EXAMINED_MAX + 1))
                .pairs()
                .stream()
                .map(KeyValue::key);
    }

    private static NameSource ofRoot(String kind, Function<NameSource.Scope, Set<String>> names) {
        return new NameSource(
                kind,
                (scope, prefix) -> names.apply(scope).stream()
                        .filter(name -> name.startsWith(prefix))
                        .map(Bytes::utf8),
                (scope, _) -> scope.may(ReadPermission.ROOT));
    }

    @Override
    public void find(FindNamesRequest request, StreamObserver<FindNamesResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        String text = request.getText();
        UnaryResponses.respond(call, () -> {
            if (text.isEmpty() || text.length() > TEXT_LENGTH_MAX) {
                throw new IllegalArgumentException("the text must have 1 to " + TEXT_LENGTH_MAX + " characters");
            }
            return searches.submit(caller, text.length(), () -> find(caller, text));
        });
    }

    private FindNamesResponse find(Caller caller, String text) {
        var response = FindNamesResponse.newBuilder();
        for (NameSource source : sources) {
            FoundNames found = OwnState.read(() -> find(source, new NameSource.Scope(member.store(), caller), text));
            if (found.getNamesCount() > 0 || found.getIsPartial()) {
                response.addKinds(found);
            }
        }
        return response.build();
    }

    static FoundNames find(NameSource source, NameSource.Scope scope, String text) {
        Set<Bytes> found = new LinkedHashSet<>();
        String part = text.toLowerCase(Locale.ROOT);
        collect(source, scope, source.names().apply(scope, text), part, found);
        // The names of other teams must neither use up the search, nor make it count as partial.
        var teams = scope.store().auth().teams();
        boolean isComplete = true;
        for (Team team : teams.ofUser(Objects.requireNonNullElse(scope.caller().user(), ""))) {
            isComplete &= collect(source, scope, source.ofTeam().apply(scope, team.name()), part, found);
        }
        isComplete &= collect(source, scope, source.names().apply(scope, ""), part, found)
                || teams.ofCaller(scope.caller()) != null;
        return FoundNames.newBuilder()
                .setKind(source.kind())
                .addAllNames(found.stream()
                        .limit(FOUND_MAX)
                        .map(ByteStrings::toByteString)
                        .toList())
                .setHasMore(found.size() > FOUND_MAX)
                .setIsPartial(!isComplete)
                .build();
    }

    /// Adds to `found` the visible names that contain `part`. Stops once it has
    /// one name more than fits into a response. Returns false if it gave up before examining all
    /// names.
    static boolean collect(
            NameSource source, NameSource.Scope scope, Stream<Bytes> names, String part, Set<Bytes> found) {
        long startNanos = System.nanoTime();
        var examined = new AtomicInteger();
        // An iterator would read each part of a flattened stream as a whole.
        return names.takeWhile(_ -> found.size() <= FOUND_MAX).allMatch(name -> {
            if (name.equals(NameSource.SKIPPED)) {
                return System.nanoTime() - startNanos <= OTHER_TEAMS_MAX.toNanos();
            }
            if (name.length() <= NAME_BYTES_MAX
                    && NameSource.text(name).toLowerCase(Locale.ROOT).contains(part)) {
                if (source.isVisible().test(scope, name)) {
                    found.add(name);
                } else if (System.nanoTime() - startNanos > SKIPPING_MAX.toNanos()) {
                    return false;
                }
            }
            return examined.incrementAndGet() <= EXAMINED_MAX;
        });
    }
}
