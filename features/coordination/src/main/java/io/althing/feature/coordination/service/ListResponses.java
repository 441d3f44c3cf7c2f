package io.althing.feature.coordination.service;

import io.althing.api.v1.ListCountersRequest;
import io.althing.api.v1.ListCountersResponse;
import io.althing.api.v1.ListResourcesRequest;
import io.althing.api.v1.ListResourcesResponse;
import io.althing.api.v1.ListSessionsRequest;
import io.althing.api.v1.ListSessionsResponse;
import io.althing.api.v1.ListedCounter;
import io.althing.api.v1.ListedResource;
import io.althing.api.v1.SessionClaim;
import io.althing.api.v1.SessionState;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.ResourceListing;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.PageLimit;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.lock.ClientPrivacy;
import io.althing.platform.read.ReadPermission;
import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Builds pages of the lists of resources, counters and sessions from one state of the store.
final class ListResponses {
    private final Member member;
    private final LongPredicate isSessionHidden;
    private final KeyspaceView keys;
    private final ResourceListing listing;
    private final ResourceMessages messages;
    private final Predicate<String> isUserVisible;

    private ListResponses(ProtocolContext context, Caller caller, KeyspaceView keys) {
        var access = context.access(CoordinationModule.MACHINE);
        this.member = context.member();
        this.isSessionHidden = id -> access.isLeaseUnlisted(caller, id);
        this.keys = keys;
        this.listing = new ResourceListing(
                keys, name -> access.mayRead(caller, ReadPermission.of(PermissionSpace.COORDINATION, name)));
        this.messages = new ResourceMessages(keys, context.revisionTimes(), new ClientPrivacy(access, caller));
        // Any user can list a session that holds nothing, so only root sees the clients of other users here.
        boolean isRoot = access.mayRead(caller, ReadPermission.ROOT);
        this.isUserVisible = user -> isRoot || user.equals(caller.user());
    }

    /// Responds to a call with the page that `page` builds from a linearizable read.
    static <A> void serve(ProtocolContext context, StreamObserver<A> call, Function<ListResponses, A> page) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        var access = context.access(CoordinationModule.MACHINE);
        UnaryResponses.respond(
                call,
                () -> access.read(
                        caller, ReadPermission.ANY_USER, keys -> page.apply(new ListResponses(context, caller, keys))));
    }

    /// Returns one page of resources, ordered by kind. A page can contain several kinds. Therefore
    /// the page token has the form `KIND:TOKEN`: the kind at which the list continues, and the
    /// position within that kind.
    ListResourcesResponse resources(ListResourcesRequest request) {
        List<ResourceType> wanted =
                request.getKindsList().stream().map(ResourceMessages::type).toList();
        String from = request.getPage().isEmpty() ? ResourceType.LOCK + ":" : request.getPage();
        List<ResourceType> types = Stream.of(ResourceType.values())
                .dropWhile(type -> !from.startsWith(type + ":"))
                .toList();
        if (types.isEmpty()) {
            throw ResourceListing.unknownPage();
        }
        var response = ListResourcesResponse.newBuilder().setRevision(keys.revision());
        for (ResourceType type : types) {
            if (!wanted.isEmpty() && !wanted.contains(type)) {
                continue;
            }
            int left = PageLimit.of(request.getLimit()) - response.getResourcesCount();
            if (left == 0) {
                return response.setNextPage(type + ":").build();
            }
            String token = type == types.getFirst() ? from.substring(from.indexOf(':') + 1) : "";
            var page = listing.resources(type, Bytes.utf8(request.getPrefix()), token, left);
            for (var row : page.rows()) {
                response.addResources(ListedResource.newBuilder()
                        .setKind(ResourceMessages.kind(type))
                        .setName(row.key().name().toString())
                        .setState(messages.state(row.key(), 1)));
            }
            if (!page.token().isEmpty()) {
                return response.setNextPage(type + ":" + page.token()).build();
            }
        }
        return response.build();
    }

    ListCountersResponse counters(ListCountersRequest request) {
        var page =
                listing.counters(Bytes.utf8(request.getPrefix()), request.getPage(), PageLimit.of(request.getLimit()));
        var response = ListCountersResponse.newBuilder().setRevision(keys.revision());
        for (var row : page.rows()) {
            response.addCounters(ListedCounter.newBuilder()
                    .setName(row.key().toString())
                    .setNumber(row.value().number()));
        }
        return response.setNextPage(page.token()).build();
    }

    ListSessionsResponse sessions(ListSessionsRequest request) {
        var page = listing.sessions(request.getPage(), PageLimit.of(request.getLimit()), isSessionHidden);
        var response = ListSessionsResponse.newBuilder().setRevision(keys.revision());
        for (var row : page.rows()) {
            var description = row.value();
            var lease = member.store().lease(row.key());
            var session = SessionState.newBuilder()
                    .setSession(row.key())
                    .setLabel(description.label())
                    .setUser(isUserVisible.test(description.user()) ? description.user() : "")
                    .setTtlSeconds(lease == null ? 0 : lease.ttlSeconds())
                    .setLockDelaySeconds(description.lockDelaySeconds())
                    .setSinceMillis(messages.since(row.createRevision()));
            if (isUserVisible.test(description.user())) {
                session.setClient(messages.client(row.key()));
            }
            listing.holds(row.key()).forEach(each -> session.addHolds(claim(each)));
            listing.waits(row.key()).forEach(each -> session.addWaitsFor(claim(each)));
            response.addSessions(session);
        }
        return response.setNextPage(page.token()).build();
    }

    private static SessionClaim claim(ResourceListing.Claim claim) {
        return SessionClaim.newBuilder()
                .setKind(ResourceMessages.kind(claim.resource().resourceType()))
                .setName(claim.resource().name().toString())
                .setOwner(claim.owner())
                .setToken(claim.token())
                .build();
    }
}
