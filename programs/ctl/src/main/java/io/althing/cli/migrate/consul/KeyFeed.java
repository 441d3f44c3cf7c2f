package io.althing.cli.migrate.consul;

import com.google.protobuf.ByteString;
import io.althing.cli.migrate.consul.KeyDivision.Names;
import io.althing.cli.migrate.consul.KeyDivision.Part;
import io.althing.cli.migrate.live.Items;
import io.althing.cli.migrate.live.NameFeed;
import io.althing.cli.migrate.live.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The changes of Consul's keys. Consul has no stream of changes: a blocking query returns all keys
/// with its prefix. So each part of a [KeyDivision] has its own blocking query, and a change costs
/// one read of its part.
///
/// To confirm that it has all changes, the feed first reads the index of the last change of any
/// key. If that has grown, it lists the divided folders, which is the only way to find keys outside
/// the known parts. It then asks for each part of the folders that have changed.
///
/// With more than [#ASKED_PARTS_MAX] parts, that would take seconds. The feed then skips the parts
/// whose queries have waited during the whole confirmation, on a server that has the last change.
/// A late query delivers its change later. Only [#takeExactly] relies on no query and no timing.
final class KeyFeed implements NameFeed {
    /// With at most this many parts, the feed does not rely on the blocking queries.
    static final int ASKED_PARTS_MAX = 1_000;

    /// Consul forgets the index of a deletion after 15 minutes.
    private static final Duration SILENCE_MAX = Duration.ofMinutes(10);

    /// To wait this long for a late blocking query is cheaper than to ask for all parts of its
    /// folder.
    private static final Duration LATENESS_MAX = Duration.ofMillis(100);

    /// A long walk after a switch first leaves Consul to the requests of clients that change sides.
    private static final Duration BEFORE_LONG_WALK = Duration.ofSeconds(1);

    /// The follower reports its progress after asking for so many parts.
    private static final int PARTS_OF_HEARTBEAT = 500;

    /// The keys are divided anew when the largest part, or the number of parts, has grown so much.
    private static final int GROWTH_MAX = 4;

    private final ConsulServers servers;
    private final KeyDivision division;
    private final Predicate<String> isCopied;
    private final int queriesMax;
    private final Runnable heartbeat;
    private final WatchedPart.Shared shared;
    private final Folder root;
    private final Map<Part, WatchedPart> parts = new HashMap<>();
    private final Set<ByteString> changed = ConcurrentHashMap.newKeySet();

    /// The keys that the cluster may have, although no response for their part has had them.
    private final Set<String> expected = ConcurrentHashMap.newKeySet();

    private final long openingIndex;
    private final int partKeysMax;
    private final int partsMax;
    private long confirmedIndex;
    private long confirmedNanos = System.nanoTime();

    /// The root, or a divided prefix that ends with a slash.
    private static final class Folder {
        final String name;
        final Map<String, Folder> folders = new HashMap<>();
        final Map<Part, WatchedPart> parts = new HashMap<>();

        /// All changes below the folder up to this index are reported.
        long index;

        Folder(String name, long index) {
            this.name = name;
            this.index = index;
        }

        Stream<WatchedPart> allParts() {
            return Stream.concat(
                    parts.values().stream(), folders.values().stream().flatMap(Folder::allParts));
        }
    }

    /// What a listing has found directly in a folder.
    private record Contents(Folder folder, long index, Set<String> folders, Set<Part> parts) {}

    /// Opens a feed. Its blocking queries begin with the first confirmation. During the first copy,
    /// they would only read the same parts again and again.
    ///
    /// @param keys the state from which changes are reported, with the names of the keys
    /// @param heartbeat is called every few seconds during a long confirmation
    KeyFeed(
            ConsulServers servers,
            KeyDivision.Snapshot keys,
            Predicate<String> isCopied,
            int queriesMax,
            Runnable heartbeat) {
        this.heartbeat = heartbeat;
        this.servers = servers;
        this.division = keys.division();
        this.isCopied = isCopied;
        this.queriesMax = queriesMax;
        this.shared = new WatchedPart.Shared(
                servers, this::report, new AtomicBoolean(), new AtomicBoolean(), new AtomicLong(System.nanoTime()));
        this.openingIndex = keys.index();
        this.root = new Folder(division.root(), keys.index());
        keys.parts().forEach((part, names) -> add(folderOf(part), new WatchedPart(shared, part, keys.index(), names)));
        this.partKeysMax = GROWTH_MAX
                * parts.values().stream().mapToInt(WatchedPart::count).reduce(KeyDivision.PART_KEYS, Math::max);
        this.partsMax = GROWTH_MAX * Math.max(parts.size(), 64);
    }

    private Folder folderOf(Part part) {
        Folder folder = root;
        int end = part.name().length() - (part.isPrefix() ? 1 : 0);
        for (int i = root.name.length(); i < end; i++) {
            if (part.name().charAt(i) == '/') {
                folder = folder.folders.computeIfAbsent(
                        part.name().substring(0, i + 1), name -> new Folder(name, openingIndex));
            }
        }
        return folder;
    }

    private void add(Folder folder, WatchedPart part) {
        folder.parts.put(part.part, part);
        parts.put(part.part, part);
    }

    /// A part that gets no blocking query is read by each confirmation.
    private void watch() {
        long watched = parts.values().stream().filter(WatchedPart::isWatched).count();
        parts.values().stream()
                .filter(part -> !part.isWatched() && part.count() > 0)
                .limit(Math.max(0, queriesMax - watched))
                .forEach(WatchedPart::watch);
    }

    private void report(String key) {
        if (isCopied.test(key) && changed.size() <= NAMES_MAX) {
            changed.add(ByteString.copyFromUtf8(key));
        }
    }

    /// Notes that the follower has read or written a key. If the key is deleted before a response
    /// for its part has had it, only this shows the deletion. Any thread may call this.
    ///
    /// @param createIndex the index at which the key was created, or a greater one
    void expect(String key, long createIndex) {
        if (createIndex > openingIndex && expected.size() <= NAMES_MAX) {
            expected.add(key);
        }
    }

    @Override
    public boolean isResumed() {
        return false;
    }

    @Override
    public Set<ByteString> take(boolean isComplete) throws IOException {
        return take(isComplete, false);
    }

    @Override
    public Set<ByteString> takeExactly() throws IOException {
        if (parts.size() > ASKED_PARTS_MAX) {
            Waits.pause(BEFORE_LONG_WALK);
        }
        return take(true, true);
    }

    /// Each key that the follower writes makes Consul send the key's whole part. That costs Consul
    /// more than the write. The next confirmation starts the queries again that have ended.
    @Override
    public void spare(boolean isSparing) {
        shared.isSparing().set(isSparing);
    }

    private Set<ByteString> take(boolean isComplete, boolean isExact) throws IOException {
        if (isComplete) {
            List<String> due = List.copyOf(expected);
            confirm(isExact);
            for (String key : due) {
                if (!(parts.get(division.partOf(key)) instanceof WatchedPart part && part.has(key))) {
                    report(key);
                }
            }
            if (expected.size() > NAMES_MAX) {
                throw new Lost("Consul has too many new keys");
            }
            due.forEach(expected::remove);
        }
        if (changed.size() > NAMES_MAX) {
            throw new Lost("Consul has changed too much");
        }
        Set<ByteString> taken = new HashSet<>();
        for (ByteString name : List.copyOf(changed)) {
            changed.remove(name);
            taken.add(name);
        }
        return taken;
    }

    private boolean mayRely() {
        return Math.min(parts.size(), queriesMax) > ASKED_PARTS_MAX;
    }

    private void confirm(boolean isExact) throws IOException {
        long began = System.nanoTime();
        long index = servers.lastChange(servers.current(), "consistent");
        if (index < confirmedIndex) {
            throw new Lost("the index of Consul has gone back");
        }
        boolean distrustsIndex = isExact || Waits.hasPassed(SILENCE_MAX, confirmedNanos);
        // A query that the last confirmation relied on may have failed before it delivered a change.
        boolean listsAll = shared.hasFailed().getAndSet(false) && mayRely() || distrustsIndex;
        if (index > confirmedIndex || listsAll) {
            try {
                Set<Integer> reliable = mayRely() && !distrustsIndex ? serversAt(index) : Set.of();
                List<Contents> folders = changedFolders(listsAll);
                catchUp(folders, reliable, began, distrustsIndex);
                folders.forEach(each -> each.folder().index = Math.min(each.index(), index));
            } catch (IOException | RuntimeException e) {
                shared.hasFailed().set(true);
                throw e;
            }
            boolean hasGrown =
                    parts.size() > partsMax || parts.values().stream().anyMatch(part -> part.count() > partKeysMax);
            if (hasGrown && !isExact) {
                throw new Lost("Consul has many new keys, which must be divided anew");
            }
            watch();
        }
        confirmedIndex = index;
        confirmedNanos = began;
    }

    /// Lists the folders level by level, and adds and removes parts. Consul walks all keys below a
    /// folder for that.
    private List<Contents> changedFolders(boolean listsAll) throws IOException {
        List<Contents> found = new ArrayList<>();
        for (List<Folder> level = List.of(root); !level.isEmpty(); ) {
            List<Folder> next = new ArrayList<>();
            for (Contents contents : list(level)) {
                // The deletion of a whole tree with a shorter prefix does not raise the folder's index.
                boolean isEmpty =
                        contents.folders().isEmpty() && contents.parts().isEmpty();
                if (listsAll || isEmpty || contents.index() > contents.folder().index) {
                    adjust(contents);
                    found.add(contents);
                    next.addAll(contents.folder().folders.values());
                }
            }
            level = next;
        }
        return found;
    }

    private List<Contents> list(List<Folder> folders) throws IOException {
        heartbeat.run();
        return Waits.all(
                folders.stream()
                        .<Callable<Contents>>map(folder -> () -> contents(folder))
                        .toList(),
                ConsulServers.REQUESTS_MAX);
    }

    private Contents contents(Folder folder) throws IOException {
        try (var listing = servers.list(folder.name, "keys&separator=/&consistent")) {
            var contents = new Contents(folder, listing.index(), new HashSet<>(), new HashSet<>());
            Part part = null;
            while (listing.nextName() instanceof String name) {
                if (part == null || !part.has(name)) {
                    part = division.partOf(name);
                    if (!part.hasUrl()) {
                        throw new Lost("Consul has a new key without a URL, so the keys must be divided anew");
                    } else if (!part.isPrefix() && name.endsWith("/") && !name.equals(folder.name)) {
                        contents.folders().add(name);
                    } else {
                        contents.parts().add(part);
                    }
                }
            }
            return contents;
        }
    }

    private void adjust(Contents contents) {
        Folder folder = contents.folder();
        Stream.concat(
                        folder.parts.values().stream()
                                .filter(each -> !contents.parts().contains(each.part)),
                        folder.folders.values().stream()
                                .filter(each -> !contents.folders().contains(each.name))
                                .flatMap(Folder::allParts))
                .forEach(gone -> {
                    gone.remove();
                    parts.remove(gone.part);
                });
        folder.parts.keySet().retainAll(contents.parts());
        folder.folders.keySet().retainAll(contents.folders());
        contents.folders().forEach(name -> folder.folders.putIfAbsent(name, new Folder(name, 0)));
        for (Part part : contents.parts()) {
            if (!folder.parts.containsKey(part)) {
                add(folder, new WatchedPart(shared, part, 0, new Names()));
            }
        }
    }

    /// Returns the servers with blocking queries that have applied an index, and ends the queries
    /// on the others.
    private Set<Integer> serversAt(long index) {
        Map<Integer, Boolean> isCurrent = new HashMap<>();
        for (WatchedPart part : parts.values()) {
            if (part.query() instanceof WatchedPart.Query query
                    && !isCurrent.computeIfAbsent(query.server(), server -> hasApplied(server, index))) {
                part.stopWatching();
            }
        }
        isCurrent.values().removeIf(Boolean.FALSE::equals);
        return isCurrent.keySet();
    }

    private void catchUp(List<Contents> folders, Set<Integer> reliable, long began, boolean distrustsIndex)
            throws IOException {
        List<WatchedPart> asked = new ArrayList<>();
        Map<Folder, List<WatchedPart>> skipped = new HashMap<>();
        for (Contents contents : folders) {
            for (WatchedPart part : contents.folder().parts.values()) {
                if (part.query() instanceof WatchedPart.Query query
                        && query.sentNanos() - began < 0
                        && reliable.contains(query.server())) {
                    skipped.computeIfAbsent(contents.folder(), _ -> new ArrayList<>())
                            .add(part);
                } else {
                    asked.add(part);
                }
            }
        }
        ask(asked, distrustsIndex);
        List<Contents> late = new ArrayList<>(folders);
        for (long since = System.nanoTime(); ; Waits.pause(Duration.ofMillis(5))) {
            // If no part has had the folder's newest change, a blocking query is late.
            late.removeIf(each -> !skipped.containsKey(each.folder())
                    || each.folder().allParts().anyMatch(part -> part.index() >= each.index()));
            if (late.isEmpty() || Waits.hasPassed(LATENESS_MAX, since)) {
                break;
            }
        }
        ask(
                late.stream()
                        .flatMap(each -> skipped.getOrDefault(each.folder(), List.of()).stream())
                        .toList(),
                false);
    }

    private void ask(List<WatchedPart> asked, boolean distrustsIndex) throws IOException {
        for (List<WatchedPart> batch : Items.split(asked, PARTS_OF_HEARTBEAT)) {
            heartbeat.run();
            Waits.all(
                    batch.stream()
                            .<Callable<Boolean>>map(part -> () -> {
                                part.catchUp(distrustsIndex);
                                return true;
                            })
                            .toList(),
                    distrustsIndex ? ConsulServers.REQUESTS_MAX : servers.requestsBeside(queriesMax));
        }
    }

    private boolean hasApplied(int server, long index) {
        try {
            for (long began = System.nanoTime(); servers.lastChange(server, "stale") < index; ) {
                if (Waits.hasPassed(Duration.ofSeconds(1), began)) {
                    servers.avoid(server);
                    return false;
                }
                Waits.pause(Duration.ofMillis(10));
            }
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public long position() {
        return servers.index();
    }

    @Override
    public void close() {
        parts.values().forEach(WatchedPart::stopWatching);
    }
}
