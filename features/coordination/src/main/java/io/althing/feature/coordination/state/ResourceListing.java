package io.althing.feature.coordination.state;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Lists resources in use, sessions and counters, page by page.
///
/// A page reads a bounded number of keys and leaves out those that the caller may not read, so it
/// may have fewer entries than requested without being the last.
public final class ResourceListing extends ResourceReader {
    /// The largest number of keys that a page reads.
    static final int LOOKED_AT_MAX = 10_000;

    private final KeyspaceView keys;
    private final Predicate<Bytes> mayRead;

    /// @param mayRead whether the caller may read a name
    public ResourceListing(KeyspaceView keys, Predicate<Bytes> mayRead) {
        super(keys);
        this.keys = keys;
        this.mayRead = mayRead;
    }

    /// @param last the last name that was read, to continue from; null if there are no more
    public record Page<T>(List<T> items, @Nullable Bytes last) {
        public Page {
            items = List.copyOf(items);
        }
    }

    /// @param number its value
    public record Counter(Bytes name, long number) {}

    /// @param since the revision at which it was described first
    /// @param user empty if it is not known
    /// @param holds the first resources that it holds
    /// @param waits the first resources that it waits for
    public record Session(
            long id,
            long since,
            long lockDelaySeconds,
            String label,
            String user,
            List<Hold> holds,
            List<Wait> waits) {}

    public record Hold(ResourceRequest resourceRequest, String owner, long token) {}

    /// @param place the revision of the request
    public record Wait(ResourceRequest resourceRequest, String owner, long place) {}

    /// Resources of a type by name. A semaphore exists permanently, others while they are held or
    /// requests wait.
    ///
    /// @param after the name to continue from; null to begin
    public Page<ResourceRequest> resources(ResourceType resourceType, Bytes prefix, @Nullable Bytes after, int limit) {
        String folder = "head/" + resourceType.word() + "/";
        var items = new ArrayList<ResourceRequest>();
        var found = keys.range(CoordinationKeys.resourceStates(resourceType, prefix, after), LOOKED_AT_MAX);
        for (var pair : found) {
            Bytes name = CoordinationKeys.name(folder, pair.key());
            if (mayRead.test(name)) {
                items.add(new ResourceRequest(resourceType, name, 1));
            }
            if (items.size() == limit) {
                return new Page<>(items, name);
            }
        }
        return new Page<>(items, lastOf(folder, found));
    }

    public Page<Counter> counters(Bytes prefix, @Nullable Bytes after, int limit) {
        var items = new ArrayList<Counter>();
        var found = keys.range(CoordinationKeys.counts(prefix, after), LOOKED_AT_MAX);
        for (var pair : found) {
            Bytes name = CoordinationKeys.name("count/", pair.key());
            if (mayRead.test(name)) {
                items.add(new Counter(name, Counters.number(keys, name)));
            }
            if (items.size() == limit) {
                return new Page<>(items, name);
            }
        }
        return new Page<>(items, lastOf("count/", found));
    }

    private static @Nullable Bytes lastOf(String folder, List<KeyValue> found) {
        return found.size() < LOOKED_AT_MAX
                ? null
                : CoordinationKeys.name(folder, found.getLast().key());
    }

    /// Sessions by id, except for those that hold or wait for a name that the caller may not read.
    ///
    /// @param after the id to continue from; 0 to begin
    public Page<Session> sessions(long after, int limit) {
        String folder = "session/";
        var items = new ArrayList<Session>();
        var found = keys.range(CoordinationKeys.sessions(after), LOOKED_AT_MAX);
        for (var pair : found) {
            Bytes last = CoordinationKeys.name(folder, pair.key());
            long id = HexFormat.fromHexDigitsToLong(last.toString());
            var kept = io.althing.feature.coordination.state.SessionRecord.decode(pair.value());
            if (new CoordinationQueries(keys).namesOf(id).stream().allMatch(mayRead)) {
                items.add(new Session(
                        id,
                        pair.createRevision(),
                        kept.lockDelaySeconds(),
                        kept.label(),
                        kept.user(),
                        holds(id),
                        waits(id)));
            }
            if (items.size() == limit) {
                return new Page<>(items, last);
            }
        }
        return new Page<>(items, lastOf(folder, found));
    }

    private List<Hold> holds(long session) {
        var holds = new ArrayList<Hold>();
        for (var pair : keys.range(CoordinationKeys.sessionHolds(session), CoordinationRequest.PARTS_MAX)) {
            var sessionHold = CoordinationKeys.sessionHold(session, pair.key());
            var resourceHold = holding(sessionHold.resourceRequest(), sessionHold.ownerId());
            if (resourceHold != null) {
                holds.add(new Hold(
                        sessionHold.resourceRequest(), sessionHold.ownerId().owner(), resourceHold.token()));
            }
        }
        return holds;
    }

    private List<Wait> waits(long session) {
        var waits = new ArrayList<Wait>();
        for (var pair : keys.range(CoordinationKeys.allWaits(session), CoordinationRequest.PARTS_MAX)) {
            var queuedRequest = QueuedRequest.decode(pair.value());
            for (ResourceRequest resourceRequest : queuedRequest.ask().resources()) {
                waits.add(
                        new Wait(resourceRequest, queuedRequest.ask().ownerId().owner(), queuedRequest.place()));
            }
        }
        return waits;
    }

    /// The label of a session; empty if it has none or does not exist.
    public String label(long session) {
        var described = value(CoordinationKeys.session(session));
        return described == null
                ? ""
                : io.althing.feature.coordination.state.SessionRecord.decode(described)
                        .label();
    }
}
