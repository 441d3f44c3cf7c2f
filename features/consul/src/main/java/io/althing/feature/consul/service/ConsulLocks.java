package io.althing.feature.consul.service;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.api.v1.HeldLock;
import io.althing.api.v1.HeldLockKind;
import io.althing.api.v1.LockClaim;
import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.ConsulResponse;
import io.althing.feature.consul.state.ConsulSession;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.consul.state.KvEntry;
import io.althing.feature.consul.state.KvOperation;
import io.althing.format.json.InvalidJsonException;
import io.althing.platform.activity.NameKind;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.expansion.JsonText;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.lock.ForcedRelease;
import io.althing.platform.lock.LockPage;
import io.althing.platform.lock.LockReader;
import io.althing.platform.lock.LockSource;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.search.NameSource;
import io.althing.platform.state.Slice;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Contributes the keys that Consul's sessions have locked to the list of all locks.
///
/// A semaphore is a folder. Each claimant locks a key there that is named after its session, and the
/// key `.lock` has the limit and the sessions of the holders as JSON. Clients disregard a holder
/// whose own key is not locked, so a release by force need not rewrite that JSON.
public final class ConsulLocks implements LockSource {
    private static final HeldLockKind KIND = HeldLockKind.newBuilder()
            .setKind("consul")
            .setConvention("Every key that a session has locked is listed. Such keys count as one semaphore if they are"
                    + " named after their sessions, and their folder has a key .lock with a Limit.")
            .setMissingWaiters("Only the waiters of semaphores are stored. Others wait in blocking queries.")
            .build();

    @Override
    public HeldLockKind kind() {
        return KIND;
    }

    private static ConsulView view(LockReader reader) {
        return new ConsulView(reader.scope().keys(ConsulModule.NUMBER));
    }

    @Override
    public void list(LockReader reader, LockPage page) {
        ConsulView view = view(reader);
        page.scan(ConsulView.sliceOfKeys(page.prefix()), view.keys(), row -> {
            if (row.lease() != 0 && readable(reader, view, row.key()) instanceof KvEntry entry) {
                String folder = entry.key().substring(0, Math.max(0, entry.key().lastIndexOf('/')));
                boolean isOfSemaphore = isClaimIn(folder, entry) && semaphore(reader, view, folder) != null;
                page.addNamed(this, Bytes.utf8(isOfSemaphore ? folder : entry.key()));
            }
        });
    }

    private static @Nullable KvEntry readable(LockReader reader, ConsulView view, String key) {
        reader.charge(LockReader.VALUE_WORK);
        return reader.scope().may(ReadPermission.of(ConsulView.nameOfKey(key))) ? view.entry(key) : null;
    }

    private static boolean isClaimIn(String folder, KvEntry entry) {
        return entry.session() != null && entry.key().equals(folder + "/" + entry.session());
    }

    /// Returns the JSON with the limit and the holders of a folder, or null if it is no semaphore.
    private static @Nullable JsonNode semaphore(LockReader reader, ConsulView view, String folder) {
        if (!(readable(reader, view, folder + "/.lock") instanceof KvEntry entry)) {
            return null;
        }
        try {
            JsonNode json = JsonText.ofLimited(NameSource.text(entry.value())).tree();
            return json.path("Limit").isNumber() ? json : null;
        } catch (InvalidJsonException | RequestException _) {
            return null;
        }
    }

    @Override
    public List<HeldLock> find(LockReader reader, Bytes name) {
        ConsulView view = view(reader);
        String key = NameSource.text(name);
        List<HeldLock> found = new ArrayList<>();
        if (readable(reader, view, key) instanceof KvEntry entry && entry.session() != null) {
            var lock = LockReader.lock(this, name, "mutex").setHasUnknownWaiters(true);
            found.add(reader.withClaims(lock, List.of(entry), List.of(), each -> claim(reader, view, each)));
        }
        if (semaphore(reader, view, key) instanceof JsonNode json) {
            // Consul's library writes the holders as the names in an object, and its guide as an array.
            Set<String> sessions = new HashSet<>();
            json.path("Holders").forEachEntry((session, _) -> sessions.add(session));
            json.path("Holders").forEach(session -> sessions.add(session.asText()));
            Slice<String, ?> rows = ConsulView.sliceOfKeys(key + "/");
            reader.charge(rows.count(view.keys()));
            List<KvEntry> claims = rows.scan(view.keys())
                    .filter(row -> row.lease() != 0)
                    .flatMap(row -> Stream.ofNullable(readable(reader, view, row.key())))
                    .filter(each -> isClaimIn(key, each))
                    .sorted(Comparator.comparingLong(KvEntry::changeRevision))
                    .toList();
            Predicate<KvEntry> holds = each -> sessions.contains(String.valueOf(each.session()));
            if (!claims.isEmpty()) {
                found.add(reader.withClaims(
                        LockReader.lock(this, name, "semaphore")
                                .setPermits(json.path("Limit").asInt()),
                        claims.stream().filter(holds).toList(),
                        claims.stream().filter(holds.negate()).toList(),
                        each -> claim(reader, view, each).setShared(true)));
            }
        }
        return found;
    }

    private static String idOf(KvEntry entry) {
        return entry.createRevision() + ":" + entry.lockIndex() + ":" + entry.session() + ":" + entry.key();
    }

    private static LockClaim.Builder claim(LockReader reader, ConsulView view, KvEntry entry) {
        var claim = LockClaim.newBuilder()
                .setId(idOf(entry))
                .setOwner(LockReader.text(Bytes.utf8(entry.key())))
                .setSession(String.valueOf(entry.session()))
                .setToken(entry.changeRevision())
                .setSinceMillis(reader.timeOf(entry.changeRevision()));
        if (sessionOf(view, entry) instanceof ConsulSession session) {
            claim.setLabel(LockReader.text(Bytes.utf8(session.name()))).setClient(reader.clientOf(session.lease()));
        }
        return claim;
    }

    private static @Nullable ConsulSession sessionOf(ConsulView view, KvEntry entry) {
        var session = entry.session() == null ? null : view.session(entry.session());
        return session == null ? null : session.value();
    }

    @Override
    public NameKind writtenKind() {
        return NameKind.CONSUL_KEY;
    }

    @Override
    public ReadPermission toRelease(Bytes name) {
        String key = NameSource.text(name);
        return ReadPermission.toWrite(ConsulView.nameOfKey(key))
                .or(ReadPermission.toWrite(ConsulView.nameOfKey(key + "/")));
    }

    /// Does to the key what the end of its session would do, but without the lock delay. The session
    /// keeps its other locks.
    @Override
    public CompletableFuture<Long> release(ForcedRelease release) {
        ConsulView view = view(release.reader());
        String id = release.holder().getId();
        if (!(view.entry(id.split(":", 4)[3]) instanceof KvEntry entry)
                || !idOf(entry).equals(id)) {
            return CompletableFuture.failedFuture(ErrorKind.ABORTED.because("althing: the key has changed: try again"));
        }
        boolean deletes = sessionOf(view, entry) instanceof ConsulSession session && session.deletesKeys();
        var operations = Stream.of(
                        KvOperation.Verb.CHECK_INDEX, deletes ? KvOperation.Verb.DELETE : KvOperation.Verb.UNLOCK)
                .map(verb -> new KvOperation(
                        verb,
                        entry.key(),
                        verb == KvOperation.Verb.UNLOCK ? entry.value() : Bytes.EMPTY,
                        entry.flags(),
                        entry.changeRevision(),
                        entry.session()))
                .toList();
        return release.write(ConsulModule.MACHINE.command(new ConsulRequest.Execute(operations)), response -> {
            if (ModuleRequests.accepted(response) instanceof ConsulResponse.Failed(var errors)) {
                throw RequestErrors.of(errors.getFirst().refusal());
            }
        });
    }
}
