package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationTables.COUNTERS;
import static io.althing.feature.coordination.state.CoordinationTables.RESOURCES;
import static io.althing.feature.coordination.state.CoordinationTables.SESSIONS;
import static io.althing.feature.coordination.state.CoordinationTables.SESSION_HOLDS;
import static io.althing.feature.coordination.state.CoordinationTables.WAITS;

import io.althing.feature.coordination.state.CoordinationTables.SessionDescription;
import io.althing.platform.state.Page;
import io.althing.platform.state.RefusalException;
import io.althing.platform.state.Slice;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Lists the resources in use, the sessions and the counters, page by page. A page omits everything
/// that the caller may not read. Each `token` parameter is the token of the previous page, or empty
/// for the first page.
public final class ResourceListing {
    /// A resource that an owner of a session holds or waits for.
    ///
    /// @param token the fencing token of a hold, or the revision at which a waiting request was
    ///     queued
    public record Claim(ResourceId resource, String owner, long token) {}

    private static final List<ResourceType> TYPES_BY_NAME = Stream.of(ResourceType.values())
            .sorted(Comparator.comparing(ResourceType::word))
            .toList();

    private final KeyspaceView keys;
    private final CoordinationQueries queries;
    private final Predicate<Bytes> mayRead;

    /// @param mayRead tests whether the caller may read a name
    public ResourceListing(KeyspaceView keys, Predicate<Bytes> mayRead) {
        this.keys = keys;
        this.queries = new CoordinationQueries(keys);
        this.mayRead = mayRead;
    }

    /// Returns one page of the resources of a type, ordered by name. A semaphore is always listed.
    /// Other resources exist only while they have holders or waiting requests.
    public Page<ResourceId, ResourceUsage> resources(ResourceType type, Bytes prefix, String token, int limit) {
        return after(RESOURCES.startingWith(type, prefix), token)
                .page(keys, limit, row -> mayRead.test(row.key().name()));
    }

    public Page<Bytes, Counters.Counter> counters(Bytes prefix, String token, int limit) {
        return after(COUNTERS.startingWith(prefix), token).page(keys, limit, row -> mayRead.test(row.key()));
    }

    /// Returns one page of sessions, ordered by id. A session is omitted if it holds or waits for a
    /// name that the caller may not read, or if its id `isHidden`.
    public Page<Long, SessionDescription> sessions(String token, int limit, LongPredicate isHidden) {
        return after(SESSIONS.all(), token)
                .page(
                        keys,
                        limit,
                        row -> !isHidden.test(row.key())
                                && queries.namesOf(row.key()).stream().allMatch(mayRead));
    }

    private <K, V> Slice<K, V> after(Slice<K, V> slice, String token) {
        try {
            return slice.afterToken(keys, token);
        } catch (IllegalArgumentException _) {
            throw unknownPage();
        }
    }

    public static RefusalException unknownPage() {
        return CoordinationReason.INVALID.because(
                "unknown page: begin with an empty one, then send `next_page` of the last response");
    }

    /// Returns the resources that a session holds, but at most [CoordinationRequest#PARTS_MAX] of
    /// them.
    public List<Claim> holds(long session) {
        var claims = new ArrayList<Claim>();
        for (ResourceType type : TYPES_BY_NAME) {
            for (var each :
                    SESSION_HOLDS.where(session, type).keys(keys, CoordinationRequest.PARTS_MAX - claims.size())) {
                var hold = Objects.requireNonNull(queries.hold(each.resource(), each.ownerId()));
                claims.add(new Claim(each.resource(), each.owner(), hold.token()));
            }
        }
        return claims;
    }

    /// Returns the resources that a session waits for, from at most [CoordinationRequest#PARTS_MAX]
    /// waiting requests.
    public List<Claim> waits(long session) {
        return WAITS.where(session).values(keys, CoordinationRequest.PARTS_MAX).stream()
                .flatMap(queued -> queued.ask().resources().stream()
                        .map(each -> new Claim(each.id(), queued.ask().ownerId().owner(), queued.place())))
                .toList();
    }
}
