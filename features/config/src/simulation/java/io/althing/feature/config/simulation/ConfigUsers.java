package io.althing.feature.config.simulation;

import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.model.CanaryRule;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.Draft;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.platform.secret.MasterKeys;
import io.althing.simulation.workload.ModuleWorkload;
import io.althing.store.StoreView;
import io.althing.store.command.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Generates the requests of editors, reviewers and programs that use a few namespaces. Each
/// generated file has an item `id` with a unique value.
public final class ConfigUsers implements ModuleWorkload {
    private static final NamespaceId ORDERS = NamespaceId.of("orders", "application");
    private static final NamespaceId COMMON = NamespaceId.of("platform", "common");
    public static final List<NamespaceId> NAMESPACES = List.of(ORDERS, ORDERS.inCluster("east"), COMMON);

    /// A client that matches every canary.
    public static final ConfigClient TESTER = new ConfigClient("tester", "10.0.0.7", "", Collections.emptySortedSet());

    /// The prefix of the item `id` in files that must never be released, because a later operation
    /// of the same request is rejected.
    public static final String REFUSED = "refused";

    private static final String CANARY = "canary";
    private static final CanaryRule TESTERS = new CanaryRule(
            new TreeSet<>(List.of(TESTER.ip())), Collections.emptySortedSet(), Collections.emptySortedSet(), 0);
    private static final List<String> USERS = List.of("ann", "bob", "cy");

    private final LongSupplier clock;
    private final MasterKeys masterKeys;

    @SuppressWarnings("IdentityHashMapUsage") // Comparing large bodies by content would be slow.
    private final Map<Command, ConfigRequest> requests = new IdentityHashMap<>();

    private final Map<String, ConfigOperation> files = new TreeMap<>();

    /// The earliest time for which a client has requested the release of a draft, keyed by the
    /// draft's revision.
    private final Map<Long, Long> releaseMillis = new TreeMap<>();

    private long lastId;
    private long lastLease = 1L << 42;

    /// @param clock returns the cluster's time in milliseconds
    public ConfigUsers(LongSupplier clock) {
        this.masterKeys = new SimulatedMasterKeys(clock, () -> false);
        this.clock = clock;
    }

    /// Returns the request that a command carries, or null if the command belongs to another
    /// workload.
    public @Nullable ConfigRequest request(@Nullable Command command) {
        return requests.get(command);
    }

    /// Returns the operation that sent the file whose item `id` has this value.
    public @Nullable ConfigOperation sender(String id) {
        return files.get(id);
    }

    /// Returns whether a client has requested the draft's release for the time `millis` or earlier.
    /// A request for a time that has already passed releases the draft at once.
    public boolean isReleasedUntil(Draft draft, long millis) {
        Long earliest = releaseMillis.get(draft.revision());
        return earliest != null && earliest <= millis;
    }

    @Override
    public Command next(StoreView store, RandomGenerator random) {
        var keys = store.keys(ConfigModule.NUMBER);
        if (random.nextInt(20) == 0 || !keys.hasLease(lastLease) && random.nextInt(4) == 0) {
            return Command.GrantLease.ofSeconds(++lastLease, 3);
        }
        long nowMillis = clock.getAsLong();
        var user = USERS.get(random.nextInt(USERS.size()));
        var id = NAMESPACES.get(random.nextInt(NAMESPACES.size()));
        var operations = operations(new ConfigReader(keys), id, nowMillis, random);
        var request = new ConfigRequest(user, "", 0, operations);
        var command = ConfigModule.MACHINE.command(request);
        requests.put(command, request);
        return command;
    }

    private List<ConfigOperation> operations(
            ConfigReader reader, NamespaceId id, long nowMillis, RandomGenerator random) {
        int choice = random.nextInt(32);
        if (choice == 0) {
            var unknown = NamespaceId.of("unknown", "unknown");
            return List.of(
                    publish(id, REFUSED, ConfigOperation.ANY, random),
                    new ConfigOperation.DeleteDraft(unknown, ConfigOperation.ANY));
        }
        if (choice == 1) {
            var other = NAMESPACES.get(random.nextInt(NAMESPACES.size()));
            return List.of(
                    publish(id, "p", ConfigOperation.ANY, random), publish(other, "p", ConfigOperation.ANY, random));
        }
        return List.of(
                switch (choice) {
                    case 2, 3 -> settings(id, random);
                    case 4 -> new ConfigOperation.Remove(id, ConfigOperation.ANY);
                    case 5, 6 -> rollBack(reader, id, random);
                    case 7, 8, 9, 10 -> save(reader, id, random);
                    case 11, 12, 13 -> review(reader, id, random);
                    case 14, 15, 16 -> release(reader, id, nowMillis, random);
                    case 17, 18 -> startCanary(id, random);
                    case 19 -> new ConfigOperation.EndCanary(id, CANARY, random.nextBoolean());
                    case 20, 21, 22, 23 -> report(reader, id, random);
                    case 24, 25 -> firstDataKey(id, random);
                    default -> {
                        long current = reader.current(id).release();
                        yield publish(id, "p", random.nextInt(3) == 0 ? ConfigOperation.ANY : current, random);
                    }
                });
    }

    /// Generates a random properties file.
    ///
    /// @param kind the prefix of the value of its item `id`
    private NamespaceFile file(String kind, RandomGenerator random) {
        var text = new StringBuilder("id=" + kind + ++lastId + "\n");
        for (char item = 'a'; item < 'e'; item++) {
            int value = random.nextInt(4);
            if (value > 0) {
                text.append(item).append('=').append(value).append('\n');
            }
        }
        return new NamespaceFile(FileFormat.PROPERTIES, text.toString());
    }

    private <T extends ConfigOperation> T sent(String kind, T operation) {
        files.put(kind + lastId, operation);
        return operation;
    }

    private ConfigOperation publish(NamespaceId id, String kind, long ifRelease, RandomGenerator random) {
        return sent(kind, new ConfigOperation.Publish(id, file(kind, random), ifRelease, 0));
    }

    private ConfigOperation settings(NamespaceId id, RandomGenerator random) {
        var parent = id.equals(COMMON) || random.nextBoolean() ? null : COMMON;
        int approvals = random.nextInt(4) == 0 ? 1 : 0;
        int releasesKept = random.nextInt(2) * 3;
        return new ConfigOperation.PutSettings(
                id, new NamespaceSettings("", false, parent, approvals, releasesKept, ""), ConfigOperation.ANY);
    }

    /// Returns the operation that a member sends before it encrypts the first secret of a
    /// namespace.
    private ConfigOperation firstDataKey(NamespaceId id, RandomGenerator random) {
        try {
            return new ConfigOperation.PutDataKey(id, new Secrets(masterKeys, random).newKey(1), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ConfigOperation rollBack(ConfigReader reader, NamespaceId id, RandomGenerator random) {
        var history = reader.history(id, Long.MAX_VALUE, 5);
        return history.isEmpty()
                ? publish(id, "p", 0, random)
                : new ConfigOperation.RollBack(
                        id,
                        history.get(random.nextInt(history.size())).revision(),
                        reader.current(id).release());
    }

    private ConfigOperation save(ConfigReader reader, NamespaceId id, RandomGenerator random) {
        var draft = reader.draft(id);
        long base = reader.current(id).release();
        return sent(
                "d", new ConfigOperation.SaveDraft(id, file("d", random), base, draft == null ? 0 : draft.revision()));
    }

    private ConfigOperation review(ConfigReader reader, NamespaceId id, RandomGenerator random) {
        var draft = reader.draft(id);
        return draft == null
                ? save(reader, id, random)
                : new ConfigOperation.ReviewDraft(id, draft.revision(), random.nextInt(4) > 0);
    }

    private ConfigOperation release(ConfigReader reader, NamespaceId id, long nowMillis, RandomGenerator random) {
        var draft = reader.draft(id);
        if (draft == null) {
            return save(reader, id, random);
        }
        long atMillis = random.nextBoolean() ? nowMillis + random.nextLong(1, 3_000) : 0;
        releaseMillis.merge(draft.revision(), atMillis, Math::min);
        return new ConfigOperation.ReleaseDraft(id, draft.revision(), atMillis, 0);
    }

    private ConfigOperation startCanary(NamespaceId id, RandomGenerator random) {
        long promoteAfterMillis = random.nextBoolean() ? 0 : random.nextLong(1, 3_000);
        return sent(
                "c",
                new ConfigOperation.StartCanary(
                        id, CANARY, file("c", random), TESTERS, random.nextInt(3), promoteAfterMillis, 0));
    }

    private ConfigOperation report(ConfigReader reader, NamespaceId id, RandomGenerator random) {
        var current = reader.current(id);
        var canary = current.canary(CANARY);
        long release = canary == null ? current.release() : canary.release();
        var client = new ConfigClient("client-" + random.nextInt(4), "", "", Collections.emptySortedSet());
        var status = random.nextInt(3) == 0 ? ReportStatus.REFUSED : ReportStatus.APPLIED;
        return new ConfigOperation.Report(id, client, release, status, "", lastLease);
    }
}
