package io.althing.platform.activity.view;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ActivityCoverage;
import io.althing.api.v1.ActivityMapRequest;
import io.althing.api.v1.ClientIdentity;
import io.althing.api.v1.MappedApplication;
import io.althing.api.v1.NameUse;
import io.althing.api.v1.UsedName;
import io.althing.platform.activity.ActivityRecord;
import io.althing.platform.activity.ClientId;
import io.althing.platform.activity.ClientSnapshot;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.ReportedName;
import io.althing.platform.activity.UseType;
import io.althing.platform.grpc.ByteStrings;
import io.althing.store.auth.User;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Builds one member's part of the map of the applications, and combines the parts of all members.
final class MapView {
    @Limit(
            of = "uses in each member's part of the map of the applications",
            per = Limit.Per.REQUEST,
            beyond = "the response says that it is truncated")
    private static final int USES_MAX = 4_000;

    private static final long USUAL_PERIOD_MILLIS = TimeUnit.DAYS.toMillis(1);

    /// Keys and locks often have an id in their names, so the map shows only this many of them.
    private static final int KEYS_MAX = 16;

    private static final int NAMES_MAX = 200;

    /// The kinds whose names people choose one by one.
    private static final Set<String> NAMED = Stream.of(
                    NameKind.SERVICE, NameKind.CONFIG, NameKind.TOPIC, NameKind.GROUP, NameKind.DATABASE)
            .map(NameKind::label)
            .collect(Collectors.toUnmodifiableSet());

    /// Ever shorter prefixes of a name.
    private static final List<ToIntFunction<Bytes>> PREFIX_LENGTHS =
            List.of(ReportedName::parentLength, ReportedName::firstSegmentLength, _ -> 0);

    private record Application(String name, MappedApplication.Source source, String team) {}

    private MapView() {}

    static List<NameUse> part(
            ActivityRecord record, ViewFilter filter, ActivityMapRequest request, ActivityCoverage.Builder coverage) {
        long periodMillis = request.getPeriodMillis() == 0 ? USUAL_PERIOD_MILLIS : request.getPeriodMillis();
        long fromMillis = ViewMessages.fromMillis(record.nowMillis(), periodMillis);
        Stream<NameUse> uses = record.owners().stream()
                .filter(filter::seesOwner)
                .filter(owner -> request.getTeam().isEmpty() || owner.team().equals(request.getTeam()))
                .flatMap(owner -> record.clientsOf(owner, use -> use.lastMillis() >= fromMillis))
                .filter(client -> filter.seesClient(client) && mayBelong(client.id(), request.getApplication()))
                .flatMap(client -> usesOf(client, filter));
        return ViewMessages.first(uses, USES_MAX, coverage);
    }

    /// Only the member that combines the parts can decide where a client without an application
    /// belongs. For that, it also needs the other applications of hosts.
    private static boolean mayBelong(ClientId client, String application) {
        return !client.isTool()
                && (application.isEmpty()
                        || client.application().isEmpty()
                        || client.application().equals(application)
                        || !isLoopback(client.address()));
    }

    private static Stream<NameUse> usesOf(ClientSnapshot client, ViewFilter filter) {
        ClientIdentity identity = ViewMessages.identity(client.id(), client.team());
        Set<ReportedName> held = client.uses().stream()
                .map(ClientSnapshot.Use::name)
                .filter(name -> name.type() == UseType.HOLD)
                .collect(Collectors.toSet());
        return shortened(client.uses().stream()
                .filter(use -> held.isEmpty() || !isClaim(use.name(), held))
                .filter(use -> filter.seesName(use.name()))
                .map(use -> ViewMessages.use(use).setClient(identity).build()));
    }

    /// Returns whether a name is the key or node with which a client claims a lock, as in etcd's and
    /// ZooKeeper's recipes. It differs for each session, and the map has the lock itself.
    private static boolean isClaim(ReportedName name, Set<ReportedName> held) {
        int parent = ReportedName.parentLength(name.name());
        return parent > 0
                && name.type() == UseType.WRITE
                && name.name().array()[parent - 1] == '/'
                && held.contains(new ReportedName(
                        UseType.HOLD,
                        name.kind(),
                        Bytes.wrap(Arrays.copyOf(name.name().array(), parent - 1)),
                        false));
    }

    /// Sums up the names by prefix, for each kind and type that has too many.
    private static Stream<NameUse> shortened(Stream<NameUse> uses) {
        return uses
                .collect(Collectors.groupingBy(each -> List.of(each.getName().getKind(), each.getType())))
                .values()
                .stream()
                .flatMap(MapView::shortened);
    }

    private static Stream<NameUse> shortened(List<NameUse> ofOneKind) {
        int max = NAMED.contains(ofOneKind.getFirst().getName().getKind()) ? NAMES_MAX : KEYS_MAX;
        List<NameUse> uses = ofOneKind;
        for (int step = 0; uses.size() > max; step++) {
            ToIntFunction<Bytes> length = PREFIX_LENGTHS.get(step);
            Map<Bytes, List<NameUse>> byPrefix = new TreeMap<>();
            for (NameUse use : ofOneKind) {
                Bytes name = ByteStrings.toBytes(use.getName().getName());
                // A prefix is its own parent, so that a summary joins the names that it has not absorbed.
                int kept = step == 0 && use.getName().getIsPrefix() ? name.length() : length.applyAsInt(name);
                byPrefix.computeIfAbsent(Bytes.wrap(Arrays.copyOf(name.array(), kept)), _ -> new ArrayList<>())
                        .add(use);
            }
            uses = byPrefix.entrySet().stream()
                    .map(each -> summary(each.getKey(), each.getValue()))
                    .toList();
        }
        return uses.stream();
    }

    private static NameUse summary(Bytes prefix, List<NameUse> uses) {
        if (uses.size() == 1) {
            return uses.getFirst();
        }
        UsedName name = uses.getFirst().getName().toBuilder()
                .setName(ByteStrings.toByteString(prefix))
                .setIsPrefix(true)
                .setIsSummary(true)
                .build();
        return ViewMessages.merged(
                        uses.stream().map(each -> each.toBuilder().setName(name).build()))
                .getFirst();
    }

    /// Groups the uses of all members by application.
    ///
    /// @param wanted the name of the only application to return; empty for all
    static List<MappedApplication> applications(List<NameUse> uses, String wanted) {
        Map<List<String>, Set<String>> namedAtHost = new HashMap<>();
        for (NameUse use : uses) {
            ClientIdentity client = use.getClient();
            if (!client.getApplication().isEmpty() && !isLoopback(client.getAddress())) {
                namedAtHost
                        .computeIfAbsent(hostOf(client), _ -> new TreeSet<>())
                        .add(client.getApplication());
            }
        }
        return uses.stream()
                .collect(Collectors.groupingBy(use -> applicationOf(use.getClient(), namedAtHost)))
                .entrySet()
                .stream()
                .filter(each -> wanted.isEmpty() || each.getKey().name.equals(wanted))
                .map(each -> message(each.getKey(), each.getValue()))
                .sorted(Comparator.comparing(MappedApplication::getName)
                        .thenComparing(MappedApplication::getTeam)
                        .thenComparing(MappedApplication::getSource))
                .toList();
    }

    private static List<String> hostOf(ClientIdentity client) {
        return List.of(client.getTeam(), client.getUser(), client.getAddress());
    }

    /// Unrelated programs share the loopback address, as on a developer's machine.
    private static boolean isLoopback(String address) {
        return address.isEmpty() || address.startsWith("127.") || address.equals("0:0:0:0:0:0:0:1");
    }

    private static Application applicationOf(ClientIdentity client, Map<List<String>, Set<String>> namedAtHost) {
        Set<String> named = client.getApplication().isEmpty()
                ? namedAtHost.getOrDefault(hostOf(client), Set.of())
                : Set.of(client.getApplication());
        if (named.size() == 1) {
            return new Application(named.iterator().next(), MappedApplication.Source.APPLICATION, client.getTeam());
        }
        // All clients of a protocol without a login have the same user, which says nothing about them.
        return client.getUser().isEmpty() || client.getUser().startsWith(User.ANONYMOUS_PREFIX)
                ? new Application(client.getAddress(), MappedApplication.Source.ADDRESS, client.getTeam())
                : new Application(client.getUser(), MappedApplication.Source.USER, client.getTeam());
    }

    private static MappedApplication message(Application application, List<NameUse> uses) {
        List<NameUse> merged = ViewMessages.merged(
                uses.stream().map(each -> each.toBuilder().clearClient().build()));
        return MappedApplication.newBuilder()
                .setName(application.name)
                .setSource(application.source)
                .setTeam(application.team)
                .addAllClients(uses.stream()
                        .map(NameUse::getClient)
                        .distinct()
                        .sorted(Comparator.comparing(ClientIdentity::getProtocol)
                                .thenComparing(ClientIdentity::getAddress)
                                .thenComparing(ClientIdentity::getUser)
                                .thenComparing(ClientIdentity::getLibrary))
                        .toList())
                .addAllUses(shortened(merged.stream())
                        .sorted(Comparator.comparing(
                                        (NameUse each) -> each.getName().getKind())
                                .thenComparing(
                                        each -> each.getName().getName(),
                                        ByteString.unsignedLexicographicalComparator())
                                .thenComparing(NameUse::getType))
                        .toList())
                .build();
    }
}
