package io.althing.feature.coordination.service;

import io.althing.api.v1.ListCountersRequest;
import io.althing.api.v1.ListCountersResponse;
import io.althing.api.v1.ListResourcesRequest;
import io.althing.api.v1.ListResourcesResponse;
import io.althing.api.v1.ListSessionsRequest;
import io.althing.api.v1.ListSessionsResponse;
import io.althing.api.v1.ListedCounter;
import io.althing.api.v1.ListedResource;
import io.althing.api.v1.ResourceKind;
import io.althing.api.v1.SessionClaim;
import io.althing.api.v1.SessionState;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.InvalidArgumentException;
import io.althing.feature.coordination.state.ResourceListing;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.platform.activity.RevisionTimes;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.PageLimit;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Builds pages of lists from one state.
final class ListResponses {
    private final StoreView store;
    private final KeyspaceView keys;
    private final ResourceListing listing;
    private final ResourceMessages messages;
    private final Predicate<String> isUserVisible;

    ListResponses(StoreView store, Caller caller, RevisionTimes times) {
        this.store = store;
        this.keys = store.keys(CoordinationModule.NUMBER);
        var authorizer = store.authorizer();
        this.listing = new ResourceListing(keys, name -> authorizer.checkRead(caller, KeyRange.single(name)) == null);
        this.messages = new ResourceMessages(keys, times);
        // Only root may see the names of other users.
        boolean isRoot = authorizer.checkRoot(caller) == null;
        this.isUserVisible = user -> isRoot || user.equals(caller.user());
        GrpcErrors.throwIfFailed(authorizer.checkAuthenticated(caller));
    }

    /// Lists one kind after the other. A page can contain several kinds.
    ListResourcesResponse resources(ListResourcesRequest request) {
        List<ResourceType> types = request.getKindsCount() == 0
                ? List.of(ResourceType.values())
                : request.getKindsList().stream()
                        .map(ResourceMessages::kind)
                        .distinct()
                        .sorted()
                        .toList();
        Bytes prefix = Bytes.utf8(request.getPrefix());
        int limit = PageLimit.of(request.getLimit());
        PageToken from = PageToken.read(request.getPage());
        var response = ListResourcesResponse.newBuilder().setRevision(keys.revision());
        for (ResourceType type : types) {
            if (from != null && type.ordinal() < from.kind) {
                continue;
            }
            Bytes after = from != null && type.ordinal() == from.kind ? from.name : null;
            var page = listing.resources(type, prefix, after, limit - response.getResourcesCount());
            for (ResourceRequest resource : page.items()) {
                response.addResources(ListedResource.newBuilder()
                        .setKind(ResourceKind.forNumber(type.ordinal()))
                        .setName(resource.name().toString())
                        .setState(messages.state(new CoordinationQueries(keys).status(resource, 1))));
            }
            if (page.last() != null) {
                return response.setNextPage(new PageToken(type.ordinal(), page.last()).write())
                        .build();
            }
        }
        return response.build();
    }

    /// The last resource of a page: the number of its kind, a colon, its name.
    private record PageToken(int kind, Bytes name) {
        String write() {
            return kind + ":" + name;
        }

        static @Nullable PageToken read(String page) {
            if (page.isEmpty()) {
                return null;
            }
            char kind = page.charAt(0);
            if (page.length() < 2
                    || page.charAt(1) != ':'
                    || kind < '0'
                    || kind >= '0' + ResourceType.values().length) {
                throw invalidPageToken();
            }
            return new PageToken(kind - '0', Bytes.wrap(page.substring(2).getBytes(StandardCharsets.UTF_8)));
        }
    }

    private static InvalidArgumentException invalidPageToken() {
        return InvalidArgumentException.because(
                "unknown page: begin with an empty one, then send `next_page` of the last response");
    }

    ListCountersResponse counters(ListCountersRequest request) {
        Bytes after = request.getPage().isEmpty() ? null : Bytes.utf8(request.getPage());
        var page = listing.counters(Bytes.utf8(request.getPrefix()), after, PageLimit.of(request.getLimit()));
        var response = ListCountersResponse.newBuilder().setRevision(keys.revision());
        for (ResourceListing.Counter each : page.items()) {
            response.addCounters(
                    ListedCounter.newBuilder().setName(each.name().toString()).setNumber(each.number()));
        }
        Bytes last = page.last();
        return response.setNextPage(last == null ? "" : last.toString()).build();
    }

    ListSessionsResponse sessions(ListSessionsRequest request) {
        long after;
        try {
            after = request.getPage().isEmpty() ? 0 : Long.parseUnsignedLong(request.getPage(), 16);
        } catch (NumberFormatException _) {
            throw invalidPageToken();
        }
        var page = listing.sessions(after, PageLimit.of(request.getLimit()));
        var response = ListSessionsResponse.newBuilder().setRevision(keys.revision());
        for (ResourceListing.Session each : page.items()) {
            var lease = store.lease(each.id());
            var session = SessionState.newBuilder()
                    .setSession(each.id())
                    .setLabel(each.label())
                    .setUser(isUserVisible.test(each.user()) ? each.user() : "")
                    .setTtlSeconds(lease == null ? 0 : lease.ttlSeconds())
                    .setLockDelaySeconds(each.lockDelaySeconds())
                    .setSinceMillis(messages.since(each.since()));
            each.holds().forEach(hold -> session.addHolds(claim(hold.resourceRequest(), hold.owner(), hold.token())));
            each.waits()
                    .forEach(wait -> session.addWaitsFor(claim(wait.resourceRequest(), wait.owner(), wait.place())));
            response.addSessions(session);
        }
        Bytes last = page.last();
        return response.setNextPage(last == null ? "" : last.toString()).build();
    }

    private static SessionClaim claim(ResourceRequest resource, String owner, long token) {
        return SessionClaim.newBuilder()
                .setKind(ResourceKind.forNumber(resource.resourceType().ordinal()))
                .setName(resource.name().toString())
                .setOwner(owner)
                .setToken(token)
                .build();
    }
}
