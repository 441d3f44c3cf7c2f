package io.althing.feature.consul.state;

import static io.althing.feature.consul.state.ConsulTables.DELETIONS;
import static io.althing.feature.consul.state.ConsulTables.ENTRIES;
import static io.althing.feature.consul.state.ConsulTables.EVENTS;
import static io.althing.feature.consul.state.ConsulTables.LAST_CHANGES;
import static io.althing.feature.consul.state.ConsulTables.LOCK_DELAYS;
import static io.althing.feature.consul.state.ConsulTables.QUERIES;
import static io.althing.feature.consul.state.ConsulTables.QUERY_NAMES;
import static io.althing.feature.consul.state.ConsulTables.SESSIONS;
import static io.althing.platform.state.StateInvariant.require;

import io.althing.feature.consul.state.ConsulResponse.Reason;
import io.althing.feature.consul.state.ConsulTables.Change;
import io.althing.feature.consul.state.KvOperation.Verb;
import io.althing.feature.consul.state.acl.AclRule;
import io.althing.feature.consul.state.acl.AclTables;
import io.althing.feature.consul.state.acl.AclWriter;
import io.althing.feature.consul.state.acl.RolePermissions;
import io.althing.platform.state.RefusalException;
import io.althing.platform.state.Row;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.cluster.AuditAction;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import io.althing.store.module.AsciiCase;
import io.althing.store.module.HistoryPolicy;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.WorkClass;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state machine of Consul's keys, sessions, events, prepared queries and ACLs. It needs no
/// background task, because sessions, lock delays and expiring tokens all end when their leases
/// end.
public final class ConsulModule extends TypedStateMachine<ConsulRequest> {
    public static final int NUMBER = AclWriter.MODULE;
    public static final ConsulModule MACHINE = new ConsulModule();

    @Limit(
            of = "events that are kept",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "the oldest one is deleted",
            harmless = "as in Consul, their delivery is not guaranteed")
    static final int EVENTS_MAX = 256;

    private ConsulModule() {
        super(
                NUMBER,
                "consul",
                ConsulRequest.class,
                Stream.concat(ConsulTables.ALL.stream(), AclTables.ALL.stream()).toList());
    }

    @Override
    public KeyRange authoredKeys() {
        return ConsulTables.ENTRIES.all().range();
    }

    @Override
    public HistoryPolicy history() {
        return HistoryPolicy.FOR_PEOPLE;
    }

    @Override
    protected ConsulResponse execute(ConsulRequest request, Workspace keys) {
        switch (request) {
            case ConsulRequest.Execute(var operations) -> {
                return new KvTransaction(keys, new KvWriter(keys)).execute(operations);
            }
            case ConsulRequest.FireEvent event -> {
                return new ConsulResponse.Fired(fire(event, keys));
            }
            case ConsulRequest.CopyKeys copy -> KeyCopy.execute(copy, keys);
            case ConsulRequest.ConfirmKeys confirm -> Confirmations.execute(confirm, keys);
            case ConsulRequest.RequestKeys(var names) -> Confirmations.request(names, keys);
            case ConsulRequest.CreateSession(var session) -> createSession(session, keys);
            case ConsulRequest.DestroySession(var id, var node) -> destroySession(id, node, keys);
            case ConsulRequest.PutQuery(var query, var replaces) -> putQuery(query, replaces, keys);
            case ConsulRequest.DeleteQuery(var id, var name) -> deleteQuery(id, name, keys);
            case ConsulRequest.PutAclPolicy(var policy, var isNew) ->
                AclWriter.change(keys, acl -> acl.putPolicy(policy, isNew));
            case ConsulRequest.DeleteAclPolicy(var id) -> AclWriter.change(keys, acl -> acl.deletePolicy(id));
            case ConsulRequest.PutAclRole(var role, var isNew) ->
                AclWriter.change(keys, acl -> acl.putRole(role, isNew));
            case ConsulRequest.DeleteAclRole(var id) -> AclWriter.change(keys, acl -> acl.deleteRole(id));
            case ConsulRequest.PutAclToken(var token, var change) ->
                AclWriter.change(keys, acl -> acl.putToken(token, change));
            case ConsulRequest.DeleteAclToken(var id) -> AclWriter.change(keys, acl -> acl.deleteToken(id));
        }
        return new ConsulResponse.Done(keys.revision(), List.of());
    }

    private static void createSession(ConsulSession session, Workspace keys) {
        if (session.lease() == 0 || keys.hasLease(session.lease()) || SESSIONS.contains(keys, session.id())) {
            throw Reason.SESSION_EXISTS.because("the id of the session or of its lease is taken: try again");
        }
        // A successor needs a new session to take over a lock, also while the feature is full.
        keys.useQuotaReserve();
        keys.grantLease(session.lease(), session.leaseTtl());
        SESSIONS.put(keys, session.id(), session, session.lease());
        LAST_CHANGES.add(keys, Change.SESSIONS);
    }

    private static void destroySession(UUID id, String node, Workspace keys) {
        var session = SESSIONS.get(keys, id);
        if (session == null || !session.node().equals(node)) {
            throw invalidSession(id);
        }
        // As in Consul, the permission for the node is enough to destroy a session that holds no locks.
        if (!keys.hasClientLease(session.lease())
                && !ENTRIES.attachedTo(keys, session.lease()).isEmpty()) {
            throw foreignSession(id);
        }
        keys.budget().withoutLimit(() -> sessionEnds(session, keys));
        keys.endLease(session.lease());
    }

    @Override
    public List<RangePermission> permissionsOfRole(String role, KeyspaceView keys) {
        return RolePermissions.read(keys, role);
    }

    @Override
    public void leaseEnded(long lease, boolean isExpiry, Workspace keys) {
        sessionOf(lease, keys).forEach(session -> sessionEnds(session, keys));
        AclWriter.leaseEnded(lease, keys);
    }

    /// Releases the locks of a session that is ending, and records the change for blocking queries.
    /// The store itself deletes the session and its prepared queries, because they are attached to
    /// the session's lease.
    private static void sessionEnds(ConsulSession session, Workspace keys) {
        new KvWriter(keys).sessionEnds(session);
        LAST_CHANGES.add(keys, Change.SESSIONS);
        if (!QUERIES.attachedTo(keys, session.lease()).isEmpty()) {
            LAST_CHANGES.add(keys, Change.QUERIES);
        }
    }

    /// Returns the session that is attached to the lease, or an empty stream if there is none.
    private static Stream<ConsulSession> sessionOf(long lease, KeyspaceView keys) {
        return SESSIONS.attachedTo(keys, lease).stream().map(id -> Objects.requireNonNull(SESSIONS.get(keys, id)));
    }

    /// Returns the id of the session's lease, or 0 if `session` is null.
    ///
    /// @throws RefusalException if the session does not exist
    static long leaseOf(@Nullable UUID session, KeyspaceView keys) {
        if (session == null) {
            return 0;
        }
        var row = SESSIONS.where(session).first(keys);
        if (row == null) {
            throw invalidSession(session);
        }
        return row.lease();
    }

    /// Returns the same as [#leaseOf], but also rejects a session that the caller may not use. The
    /// rules for using a session are the rules for using its lease: see
    /// [io.althing.store.command.Authorizer#checkLease].
    static long usableLeaseOf(@Nullable UUID session, KeyspaceView keys) {
        long lease = leaseOf(session, keys);
        if (session != null && !keys.hasClientLease(lease)) {
            throw keys.isLeaseConcealed(lease) ? invalidSession(session) : foreignSession(session);
        }
        return lease;
    }

    private static RefusalException foreignSession(UUID id) {
        return Reason.FOREIGN_SESSION.because("Permission denied: session \"" + id
                + "\" belongs to another user: use the token of that user, or create a session with this one");
    }

    private static RefusalException invalidSession(UUID id) {
        return Reason.NO_SUCH_SESSION.because("invalid session \"" + id + "\"");
    }

    private static UserEvent fire(ConsulRequest.FireEvent request, Workspace keys) {
        var event = new UserEvent(
                UserEvent.id(request.random(), keys.nextRevision()),
                request.name(),
                request.payload(),
                request.nodeFilter(),
                request.serviceFilter(),
                request.tagFilter());
        int excess = Math.max(0, EVENTS.all().count(keys) + 1 - EVENTS_MAX);
        EVENTS.all()
                .surplus(keys, excess, key -> keys.accountOf(EVENTS.bytesOf(key)))
                .forEach(key -> EVENTS.delete(keys, key));
        EVENTS.put(keys, keys.nextRevision(), event);
        return event;
    }

    private static void putQuery(PreparedQuery query, @Nullable String replaces, Workspace keys) {
        if (query.name().length() > PreparedQuery.NAME_LENGTH_MAX) {
            throw Reason.QUERY_NAME_TOO_LONG.because(
                    "the name of a query has at most " + PreparedQuery.NAME_LENGTH_MAX + " characters");
        }
        requireName(query.id(), replaces, keys);
        var namesake = new ConsulView(keys).queryNamed(query.name());
        if (query.hasName() && namesake != null && !namesake.value().id().equals(query.id())) {
            throw Reason.QUERY_NAME_TAKEN.because("name \"" + query.name() + "\" aliases an existing query");
        }
        QUERIES.put(keys, query.id(), query, usableLeaseOf(query.session(), keys));
        LAST_CHANGES.add(keys, Change.QUERIES);
    }

    private static void deleteQuery(UUID id, String name, Workspace keys) {
        requireName(id, name, keys);
        QUERIES.delete(keys, id);
        LAST_CHANGES.add(keys, Change.QUERIES);
    }

    /// Rejects the request unless the stored query has the expected name. The permissions of the
    /// request were checked for that name, so they are not valid for a query that has been renamed
    /// since.
    ///
    /// @param name the expected name; null if the query must not exist
    private static void requireName(UUID id, @Nullable String name, KeyspaceView keys) {
        var query = QUERIES.get(keys, id);
        if (!Objects.equals(name, query == null ? null : query.name())) {
            throw (name == null ? Reason.QUERY_EXISTS : Reason.NO_SUCH_QUERY)
                    .because("another client has changed the query: try again");
        }
    }

    @Override
    protected List<RangePermission> permissionsOf(ConsulRequest request, KeyspaceView keys) {
        return switch (request) {
            case ConsulRequest.Execute(var operations) ->
                operations.stream().map(ConsulModule::permissionOf).toList();
            case ConsulRequest.CreateSession(var session) -> writing(ConsulView.nameOfSession(session.node()));
            case ConsulRequest.DestroySession(var _, var node) -> writing(ConsulView.nameOfSession(node));
            case ConsulRequest.RequestKeys _ -> ONLY_CONTROLLERS;
            case ConsulRequest.CopyKeys _, ConsulRequest.ConfirmKeys _ ->
                List.of(new RangePermission(RangePermission.Access.WRITE, KeyRange.prefix(ConsulView.nameOfKey(""))));
            case ConsulRequest.FireEvent event -> writing(ConsulView.nameOfEvent(event.name()));
            case ConsulRequest.PutQuery(var query, var replaces) ->
                writing(
                        ConsulView.nameOfQuery(query.name()),
                        // Queries are looked up without regard to case, so the lower-case name is needed too.
                        ConsulView.nameOfQuery(AsciiCase.lower(query.name())),
                        ConsulView.nameOfQuery(Objects.requireNonNullElse(replaces, query.name())));
            case ConsulRequest.DeleteQuery(var _, var name) -> writing(ConsulView.nameOfQuery(name));
            case ConsulRequest.PutAclPolicy _,
                    ConsulRequest.PutAclRole _,
                    ConsulRequest.PutAclToken _,
                    ConsulRequest.DeleteAclPolicy _,
                    ConsulRequest.DeleteAclRole _,
                    ConsulRequest.DeleteAclToken _ -> writing(Bytes.utf8(AclRule.ACL));
        };
    }

    @Override
    protected @Nullable AuditAction auditOf(ConsulRequest request) {
        return switch (request) {
            case ConsulRequest.PutAclPolicy(var policy, var _) ->
                new AuditAction("consul.policy.put", policy.id().toString(), policy.name());
            case ConsulRequest.PutAclRole(var role, var _) ->
                new AuditAction("consul.role.put", role.id().toString(), role.name());
            case ConsulRequest.PutAclToken(var token, var change) ->
                new AuditAction(
                        "consul.token." + AsciiCase.lower(change.name()),
                        token.accessor().toString(),
                        token.description());
            case ConsulRequest.DeleteAclPolicy(var id) -> new AuditAction("consul.policy.delete", id.toString(), "");
            case ConsulRequest.DeleteAclRole(var id) -> new AuditAction("consul.role.delete", id.toString(), "");
            case ConsulRequest.DeleteAclToken(var id) -> new AuditAction("consul.token.delete", id.toString(), "");
            default -> null;
        };
    }

    private static List<RangePermission> writing(Bytes... names) {
        return RangePermission.writing(List.of(names));
    }

    private static RangePermission permissionOf(KvOperation operation) {
        Bytes name = ConsulView.nameOfKey(operation.key());
        Verb verb = operation.verb();
        return new RangePermission(
                verb.isWrite() ? RangePermission.Access.WRITE : RangePermission.Access.READ,
                verb == Verb.GET_TREE || verb == Verb.DELETE_TREE ? KeyRange.prefix(name) : KeyRange.single(name));
    }

    @Override
    public List<Bytes> namesOf(long lease, KeyspaceView keys) {
        List<String> locked = ENTRIES.attachedTo(keys, lease);
        if (locked.isEmpty()) {
            // Return no names, so that only the owner may use a session without locks. The permission for the node
            // must not be enough, because many users create sessions on the same node.
            return List.of();
        }
        return Stream.concat(
                        sessionOf(lease, keys).map(session -> ConsulView.nameOfSession(session.node())),
                        locked.stream().map(ConsulView::nameOfKey))
                .toList();
    }

    /// Returns the priority of a request. Creating and destroying sessions, and transactions that
    /// only lock or unlock, get the highest priority, because other clients wait for them. All
    /// other requests get the ordinary priority.
    @Override
    protected WorkClass workClassOf(ConsulRequest request) {
        return switch (request) {
            case ConsulRequest.CreateSession _, ConsulRequest.DestroySession _ -> WorkClass.LIVENESS;
            case ConsulRequest.Execute(var operations)
            when operations.stream()
                    .allMatch(each -> each.verb() == KvOperation.Verb.LOCK || each.verb() == KvOperation.Verb.UNLOCK) ->
                WorkClass.LIVENESS;
            default -> WorkClass.ORDINARY;
        };
    }

    @Override
    protected boolean takesSpace(ConsulRequest request) {
        return switch (request) {
            case ConsulRequest.Execute(var operations) ->
                operations.stream().anyMatch(each -> each.verb().takesSpace());
            case ConsulRequest.FireEvent _, ConsulRequest.PutQuery _, ConsulRequest.CopyKeys _ -> true;
            // A full cluster must still be able to confirm all keys, or clients could not delete any.
            case ConsulRequest.ConfirmKeys _, ConsulRequest.RequestKeys _ -> false;
            case ConsulRequest.PutAclPolicy _, ConsulRequest.PutAclRole _, ConsulRequest.PutAclToken _ -> true;
            case ConsulRequest.DeleteAclPolicy _, ConsulRequest.DeleteAclRole _, ConsulRequest.DeleteAclToken _ ->
                false;
            case ConsulRequest.CreateSession _, ConsulRequest.DestroySession _, ConsulRequest.DeleteQuery _ -> false;
        };
    }

    static void requireAtMost(int max, int count, String what) {
        if (count > max) {
            throw new IllegalArgumentException(count + " " + what + ": at most " + max + " are allowed");
        }
    }

    @Override
    protected void check(KeyspaceView keys) {
        SESSIONS.all()
                .scan(keys)
                .forEach(row -> require(
                        row.lease() == row.value().lease() && keys.hasLease(row.lease()),
                        row + " is attached to its lease"));
        ENTRIES.all().scan(keys).forEach(row -> requireAttached(row, row.value().session(), keys));
        QUERIES.all().scan(keys).forEach(row -> requireAttached(row, row.value().session(), keys));
        LOCK_DELAYS.all().scan(keys).forEach(row -> {
            var entry = ENTRIES.get(keys, row.key());
            require(keys.hasLease(row.lease()), row + " has an end");
            require(entry == null || entry.session() == null, "no session holds the lock during " + row);
        });
        QUERY_NAMES
                .all()
                .scan(keys)
                .forEach(row -> require(
                        QUERY_NAMES.where(row.key().lowerCase()).count(keys) == 1, row + " belongs to one query"));
        require(EVENTS.all().count(keys) <= EVENTS_MAX, "only the last events are stored");
        require(DELETIONS.all().count(keys) <= KvWriter.DELETION_FOLDERS_MAX, "the rows of deletions are limited");
    }

    private static void requireAttached(Row<?, ?> row, @Nullable UUID id, KeyspaceView keys) {
        boolean hasEnded = id != null && !SESSIONS.contains(keys, id);
        require(!hasEnded && row.lease() == leaseOf(id, keys), row + " has the lease of its session, and no other");
    }
}
