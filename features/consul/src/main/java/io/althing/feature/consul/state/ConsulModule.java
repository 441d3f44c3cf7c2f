package io.althing.feature.consul.state;

import io.althing.feature.consul.state.ConsulResponse.Reason;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.Command;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.AsciiCase;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// The state machine of Consul's keys, sessions, events and prepared queries.
public final class ConsulModule implements StateMachineModule {
    public static final int NUMBER = 4;

    static final int EVENTS_MAX = 256;

    @Override
    public int number() {
        return NUMBER;
    }

    @Override
    public String name() {
        return "consul";
    }

    @Override
    public ConsulResponse apply(Command.ModuleRequest moduleRequest, Workspace keys) {
        return switch (RequestCodec.decode(moduleRequest)) {
            case ConsulRequest.Execute(var operations) ->
                new KvTransaction(new ConsulView(keys), new KvWriter(keys)).execute(operations);
            case ConsulRequest.CreateSession(var session) -> createSession(session, keys);
            case ConsulRequest.DestroySession(var id, var node) -> {
                var session = new ConsulView(keys).session(id);
                if (session == null || !session.value().node().equals(node)) {
                    yield ConsulResponse.Failed.of(Reason.NO_SUCH_SESSION);
                }
                sessionEnds(session.value(), keys);
                keys.endLease(session.value().lease());
                yield done(keys);
            }
            case ConsulRequest.FireEvent event -> fire(event, keys);
            case ConsulRequest.PutQuery put -> putQuery(put, keys);
            case ConsulRequest.DeleteQuery(var id, var name) -> {
                var query = new ConsulView(keys).query(id);
                if (query == null || !query.value().name().equals(name)) {
                    yield ConsulResponse.Failed.of(Reason.NO_SUCH_QUERY);
                }
                deleteQuery(query.value(), keys);
                yield done(keys);
            }
        };
    }

    private static ConsulResponse done(Workspace keys) {
        return new ConsulResponse.Done(keys.revision(), List.of());
    }

    private static ConsulResponse createSession(ConsulSession session, Workspace keys) {
        var key = ConsulKeys.session(session.id());
        if (session.lease() == 0 || keys.hasLease(session.lease()) || keys.get(key) != null) {
            return ConsulResponse.Failed.of(Reason.SESSION_EXISTS);
        }
        keys.grantLease(session.lease(), session.leaseTtl());
        var record = RecordCodec.write(new ByteWriter(128), session);
        keys.put(key, Bytes.wrap(record.toByteArray()), session.lease());
        keys.put(ConsulKeys.LAST_SESSION_CHANGE, Bytes.EMPTY);
        return done(keys);
    }

    /// The store deletes the record of the session and those of its queries with the lease.
    private static void sessionEnds(ConsulSession session, Workspace keys) {
        new KvWriter(keys).sessionEnds(session);
        keys.put(ConsulKeys.LAST_SESSION_CHANGE, Bytes.EMPTY);
        if (keys.leaseKeys(session.lease()).stream().anyMatch(ConsulKeys::isQuery)) {
            keys.put(ConsulKeys.LAST_QUERY_CHANGE, Bytes.EMPTY);
        }
    }

    @Override
    public void leaseEnded(long lease, boolean isExpiry, Workspace keys) {
        var session = new ConsulView(keys).sessionOf(lease);
        if (session != null) {
            sessionEnds(session, keys);
        }
    }

    private static ConsulResponse fire(ConsulRequest.FireEvent request, Workspace keys) {
        var event = new UserEvent(
                UserEvent.id(request.random(), keys.nextRevision()),
                request.name(),
                request.payload(),
                request.nodeFilter(),
                request.serviceFilter(),
                request.tagFilter());
        var events = KeyRange.prefix(ConsulKeys.EVENTS);
        keys.rangeWithoutValues(events, Math.max(0, keys.count(events) + 1 - EVENTS_MAX))
                .forEach(pair -> keys.delete(pair.key()));
        keys.put(ConsulKeys.event(keys.nextRevision()), RecordCodec.encode(event));
        return new ConsulResponse.Fired(event);
    }

    private static ConsulResponse putQuery(ConsulRequest.PutQuery request, Workspace keys) {
        var view = new ConsulView(keys);
        var query = request.query();
        if (query.name().length() > PreparedQuery.NAME_LENGTH_MAX) {
            return ConsulResponse.Failed.of(Reason.QUERY_NAME_TOO_LONG);
        }
        var before = view.query(query.id());
        if (before == null ? request.replaces() != null : !before.value().name().equals(request.replaces())) {
            return ConsulResponse.Failed.of(before == null ? Reason.NO_SUCH_QUERY : Reason.QUERY_EXISTS);
        }
        var queryKey = ConsulKeys.query(query.id());
        var namesake = view.queryNamed(query.name());
        if (query.hasName() && namesake != null && !namesake.value().id().equals(query.id())) {
            return ConsulResponse.Failed.of(Reason.QUERY_NAME_TAKEN);
        }
        long lease = 0;
        if (query.session() != null) {
            var session = view.session(query.session());
            if (session == null) {
                return ConsulResponse.Failed.of(Reason.NO_SUCH_SESSION);
            }
            lease = session.value().lease();
        }
        if (before != null) {
            deleteName(before.value(), keys);
        }
        var record = RecordCodec.write(new ByteWriter(256), query);
        keys.put(queryKey, Bytes.wrap(record.toByteArray()), lease);
        if (query.hasName()) {
            keys.put(ConsulKeys.queryName(query.name()), queryKey, lease);
            keys.put(ConsulKeys.foldedQueryName(query.name()), queryKey, lease);
        }
        keys.put(ConsulKeys.LAST_QUERY_CHANGE, Bytes.EMPTY);
        return done(keys);
    }

    private static void deleteName(PreparedQuery query, Workspace keys) {
        if (query.hasName()) {
            keys.delete(ConsulKeys.queryName(query.name()));
        }
        // Among the queries of earlier builds, another one may have the same name in another case.
        var folded = keys.get(ConsulKeys.foldedQueryName(query.name()));
        if (folded != null && folded.value().equals(ConsulKeys.query(query.id()))) {
            keys.delete(folded.key());
        }
    }

    private static void deleteQuery(PreparedQuery query, Workspace keys) {
        deleteName(query, keys);
        keys.delete(ConsulKeys.query(query.id()));
        keys.put(ConsulKeys.LAST_QUERY_CHANGE, Bytes.EMPTY);
    }

    @Override
    public List<RangePermission> permissions(Command.ModuleRequest moduleRequest) {
        var request = RequestCodec.decode(moduleRequest);
        if (!(request instanceof ConsulRequest.Execute(var operations))) {
            var names = new TreeSet<>(moduleRequest.names());
            if (request instanceof ConsulRequest.PutQuery(var query, var _)) {
                // The query answers for its name in any case.
                names.add(ConsulView.nameOfQuery(AsciiCase.lower(query.name())));
            }
            return RangePermission.writing(List.copyOf(names));
        }
        var permissions = new ArrayList<RangePermission>(operations.size());
        for (int i = 0; i < operations.size(); i++) {
            var name = moduleRequest.names().get(i);
            var verb = operations.get(i).verb();
            boolean isTree = verb == KvOperation.Verb.GET_TREE || verb == KvOperation.Verb.DELETE_TREE;
            permissions.add(new RangePermission(
                    verb.isWrite() ? RangePermission.Access.WRITE : RangePermission.Access.READ,
                    isTree ? KeyRange.prefix(name) : KeyRange.single(name)));
        }
        return permissions;
    }

    @Override
    public List<Bytes> namesOf(long lease, KeyspaceView keys) {
        var session = new ConsulView(keys).sessionOf(lease);
        var names = new ArrayList<Bytes>();
        if (session != null) {
            names.add(Bytes.utf8(RequestCodec.SESSION + session.node()));
        }
        for (Bytes key : keys.leaseKeys(lease)) {
            if (ConsulKeys.isEntry(key)) {
                names.add(Bytes.utf8(RequestCodec.KEY + ConsulKeys.text(key)));
            }
        }
        return names;
    }

    @Override
    public void checkInvariants(KeyspaceView keys) {
        new ConsulInvariants(keys).check();
    }
}
