package io.althing.fuzz.operations;

import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.command.RedisCommand;
import io.althing.feature.redis.state.command.RedisCommands;
import io.althing.platform.encoding.ValueCodec;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.Row;
import io.althing.store.Store;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.Team;
import io.althing.store.auth.User;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import io.althing.store.command.CommandResult;
import io.althing.store.command.GrantedLease;
import io.althing.store.command.MembershipChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The commands of one seed, on a new store. Most go to one target, so that its state gets deep.
final class FuzzRun {
    private static final int COMMANDS_FROM_EMPTY = 1_000;
    private static final int COMMANDS_AFTER_EXAMPLE = 120;
    private static final int VARIANTS_OF_EXAMPLE = 20;
    private static final int INVARIANTS_AFTER = 40;

    /// A run ends early after so many steps and bytes.
    private static final long WORK_MAX = 20_000_000;

    private static final int REMEMBERED_MAX = 24;
    private static final int ROWS_BITS_MAX = 6;
    private static final int TEXT_MAX = 1_500;
    private static final String ACCEPTED = "";
    static final String NARROW_USER = "ann";
    private static final RangePermission EVERYTHING =
            new RangePermission(RangePermission.Access.READ_WRITE, new KeyRange(Bytes.EMPTY, null));
    private static final List<Double> EXTREME_SHARES = List.of(0.002, 0.03, 0.0005, 0.01);
    private static final List<Duration> PAUSES =
            List.of(Duration.ofSeconds(30), Duration.ofMinutes(10), Duration.ofHours(5), Duration.ofDays(40));

    private final SplittableRandom random;
    private final List<Target> targets;
    private final Target main;
    private final GoldenLog log;
    private final GoldenLog.@Nullable Example example;
    private final double extremeShare;
    private final CheckedStore checked;
    private final Store store;
    private final List<Facts> remembered = new ArrayList<>(List.of(new Facts()));

    /// The last request of each kind for each outcome. Variants of them get further than new ones.
    private final Map<Class<?>, Map<String, Record>> corpus = new LinkedHashMap<>();

    private final List<GoldenLog.Entry> sent = new ArrayList<>();
    private final Facts learned = new Facts();
    private final int salt;
    private final boolean isTraced = Boolean.getBoolean("althing.fuzz.trace");
    private long timeMillis = 1_800_000_000_000L;
    private Object last = "";

    FuzzRun(Start start, List<Target> all, GoldenLog log) {
        this.random = new SplittableRandom(start.seed).split();
        this.salt = random.nextInt();
        this.targets = all;
        this.checked =
                new CheckedStore(start.example() == null ? new MemoryDirectory() : log.stateBefore(start.example()));
        this.store = checked.store;
        this.log = log;
        this.example = start.example;
        this.main = start.target;
        this.extremeShare = pick(EXTREME_SHARES);
    }

    /// Where a run begins.
    ///
    /// @param example null for an empty store, as with every eighth seed
    record Start(long seed, Target target, GoldenLog.@Nullable Example example) {
        static Start of(long seed, List<Target> all, GoldenLog log) {
            var example = log.examples()
                    .get(new SplittableRandom(seed).nextInt(log.examples().size()));
            return seed % 8 == 0
                    ? new Start(seed, all.get(Math.floorMod(seed / 8, all.size())), null)
                    : new Start(seed, example.target(), example);
        }

        /// The kinds of operations that the run is most likely to apply.
        List<Class<?>> aims() {
            return example == null ? target.kinds() : target.kindsIn(new Facts().with("", example.request()));
        }
    }

    /// The types in the requests that have succeeded.
    Set<Class<?>> accepted() {
        return learned.types();
    }

    /// Returns the log that leads from an empty store to the state of this run.
    List<GoldenLog.Entry> entries() {
        return example == null
                ? sent
                : Stream.concat(log.before(example).stream(), sent.stream()).toList();
    }

    String lastRequest() {
        return "entry " + store.applied().index() + ", " + shortened(last);
    }

    private static String shortened(Object value) {
        String text = value.toString().replaceAll("\\p{Cntrl}", "?").replaceAll("(.{1,30}?)\\1{8,}+", "$1…");
        return text.substring(0, Math.min(TEXT_MAX, text.length()));
    }

    void run() {
        if (example != null) {
            timeMillis = store.applied().timeMillis();
        }
        apply(new Command.RaiseFeatureLevel(log.featureLevel()));
        clearAlarms();
        users().forEach(this::apply);
        if (log.featureLevel() < FeatureLevel.NEWEST) {
            addTeam();
        }
        if (random.nextBoolean()) {
            apply(new AuthChange.Enable(Bytes.utf8("key")));
        }
        if (example != null) {
            varyExamples(example);
        }
        int commands = example == null ? COMMANDS_FROM_EMPTY : COMMANDS_AFTER_EXAMPLE;
        for (int i = 1; i <= commands && checked.work < WORK_MAX; i++) {
            timeMillis += random.nextInt(50) == 0 ? pick(PAUSES).toMillis() : random.nextInt(500);
            int kind = random.nextInt(100);
            if (kind < 4 || store.leaseCount() == 0) {
                send(new Command.GrantLease(random.nextLong(1, 1_000), Duration.ofSeconds(10)));
            } else if (kind < 7) {
                endLeases();
            } else if (kind < 10) {
                sendBatch();
            } else {
                Target target = kind < 18 ? pick(targets) : main;
                sendRequest(target, generate(target, earlier(target)));
            }
            if (i % INVARIANTS_AFTER == 0 || isTraced) {
                checked.checkInvariants();
            }
        }
        while (store.leaseCount() > 0) {
            endLeases();
        }
        checked.checkInvariants();
    }

    /// Only generated requests count as a success, so the example itself is not sent.
    private void varyExamples(GoldenLog.Example first) {
        for (GoldenLog.Example each : log.examples()) {
            if (each.target().equals(main) && Math.abs(each.entry() - first.entry()) < REMEMBERED_MAX / 2) {
                var facts = new Facts().with("", each.request());
                remembered.add(facts);
                main.kindsIn(facts).forEach(kind -> outcomesOf(kind).put(ACCEPTED, each.request()));
            }
        }
        for (int i = 0; i < VARIANTS_OF_EXAMPLE; i++) {
            sendRequest(main, generate(main, first.request()));
        }
    }

    private Map<String, Record> outcomesOf(Class<?> kind) {
        return corpus.computeIfAbsent(kind, _ -> new TreeMap<>());
    }

    /// Returns the commands that add root and [#NARROW_USER]. The permissions of an operation are
    /// computed only for a user that is not root.
    static List<Command> users() {
        return Stream.of(
                        new AuthChange.AddUser(User.ROOT, ""),
                        new AuthChange.GrantRole(User.ROOT, User.ROOT),
                        new AuthChange.AddUser(NARROW_USER, ""),
                        new AuthChange.AddRole(NARROW_USER),
                        new AuthChange.GrantPermission(NARROW_USER, EVERYTHING),
                        new AuthChange.GrantRole(NARROW_USER, NARROW_USER))
                .<Command>map(change -> new Command.Authenticated(User.ROOT, change))
                .toList();
    }

    /// Teams change who is charged for rows, which an older release must see in the same way. So two
    /// thirds of the runs have a team, and in half of those [#NARROW_USER] belongs to it.
    private void addTeam() {
        var team = new Team("shop");
        var all = List.of(EVERYTHING);
        Stream.of(
                        new AuthChange.PutTeam(team.name(), true, all, all, List.of()),
                        new AuthChange.GrantRole(NARROW_USER, team.role(Team.Rank.ADMIN)))
                .limit(Math.floorMod(salt, 3))
                .forEach(change -> apply(new Command.Authenticated(User.ROOT, change)));
    }

    private void endLeases() {
        List<Long> ids = store.leases().stream().map(GrantedLease::id).toList();
        int kind = random.nextInt(8);
        if (kind < 3) {
            send(new Command.RevokeLease(pick(ids)));
        } else {
            last = new Command.ExpireLeases(checked.term(), kind == 3 ? ids : List.of(pick(ids)));
            apply((Command) last);
        }
    }

    private void sendBatch() {
        List<Target> chosen = List.of(main, pick(targets));
        var requests = new ArrayList<Object>();
        var commands = new ArrayList<Command>();
        for (Target target : chosen.stream()
                .filter(each -> each.machine() != null)
                .distinct()
                .toList()) {
            if (generate(target, earlier(target)) instanceof Record request
                    && commandOf(target, request) instanceof Command command) {
                requests.add(request);
                commands.add(command);
            }
        }
        last = requests;
        apply(asSomeUser(new Command.Batch(commands)));
    }

    private void sendRequest(Target target, @Nullable Object generated) {
        if (!(generated instanceof Record request && commandOf(target, request) instanceof Command command)) {
            return;
        }
        last = request;
        CommandResult result = apply(asSomeUser(command));
        if (result == null) {
            return;
        }
        var facts = new Facts().with("", request);
        List<Class<?>> kinds = target.kindsIn(facts);
        if (target.equals(main) && kinds.size() == 1) {
            outcomesOf(kinds.getFirst()).put(outcomeOf(result), request);
        }
        if (CheckedStore.isAccepted(result)) {
            learned.with("", request);
            remembered.add(facts.with("", result));
            if (remembered.size() > REMEMBERED_MAX) {
                remembered.remove(random.nextInt(REMEMBERED_MAX));
            }
        }
        clearAlarms();
    }

    /// An alarm would refuse the rest of the run.
    private void clearAlarms() {
        List.copyOf(store.alarms()).forEach(alarm -> apply(new Command.ClearAlarm(alarm)));
    }

    /// Prefers what has not succeeded yet. A third of the other kinds are rare in this run, so that
    /// in some runs nothing is deleted, and in others little is created.
    private Class<?> choose(List<Class<?>> kinds) {
        while (true) {
            Class<?> kind = pick(kinds);
            boolean isRare = new SplittableRandom((long) salt + kind.getName().hashCode()).nextInt(3) == 0;
            if (!Target.isGenerated(kind)) {
                continue;
            }
            if (!accepted().contains(kind) || random.nextInt(isRare ? 30 : 3) == 0 || kinds.size() == 1) {
                return kind;
            }
        }
    }

    private static String outcomeOf(CommandResult result) {
        if (CheckedStore.isAccepted(result)) {
            return ACCEPTED;
        }
        return switch (result) {
            case CommandResult.ModuleResult(var _, Refusal refusal) ->
                refusal.reason().name();
            case CommandResult.ModuleResult(var _, var response) ->
                response.toString().replaceAll("\\d", "");
            default -> result.getClass().getSimpleName();
        };
    }

    /// Returns a request to vary, or null for a new one.
    private @Nullable Record earlier(Target target) {
        if (!target.equals(main) || corpus.isEmpty() || random.nextInt(3) == 0) {
            return null;
        }
        var outcomes = outcomesOf(choose(List.copyOf(corpus.keySet())));
        return outcomes.getOrDefault(ACCEPTED, pick(List.copyOf(outcomes.values())));
    }

    private @Nullable Object generate(Target target, @Nullable Record earlier) {
        var numbers = new ArrayList<>(List.of(store.revision(), timeMillis + random.nextInt(5_000)));
        store.leases().stream().limit(6).forEach(lease -> numbers.add(lease.id()));
        var known = new Generator.Known(target.constants(), () -> facts(target), learned, numbers, this::choose);
        try {
            // A variant has few new values, so more of them are extreme.
            return earlier == null
                    ? new Generator(random, known, extremeShare).request(target.requests())
                    : new Generator(random, known, 0.1 + 10 * extremeShare).variantOf(earlier);
        } catch (Generator.GaveUp _) {
            return null;
        }
    }

    /// Returns null for a request that a member would not propose.
    static @Nullable Command commandOf(Target target, Record request) {
        if (bytesLeft(request, Generator.REQUEST_BYTES_MAX) < 0) {
            return null;
        }
        if (target.machine() == null) {
            // The bytes in a request to a module come from its codec, never from a client.
            boolean isForged = new Facts().with("", request).types().contains(Command.ModuleRequest.class);
            // A member replaces the lease id 0 by a random one.
            boolean hasNoId = ((Command) request).unwrap() instanceof Command.GrantLease grant && grant.id() == 0;
            return isForged || hasNoId ? null : (Command) request;
        }
        try {
            return target.machine().command(request);
        } catch (RuntimeException _) {
            return null;
        }
    }

    /// Subtracts at most the encoded size of a value. A list can repeat a large value that was
    /// reused, and would fill the memory if it were encoded.
    private static long bytesLeft(@Nullable Object value, long before) {
        Iterable<?> parts = switch (value) {
            case Collection<?> elements -> elements;
            case Map<?, ?> map -> List.of(map.keySet(), map.values());
            case Bytes _ -> List.of();
            case Record record ->
                RecordType.of(record.getClass()).fields().stream()
                        .map(field -> field.of(record))
                        .toList();
            case null, default -> List.of();
        };
        long left = before
                - (value instanceof String text ? text.length() : value instanceof Bytes bytes ? bytes.length() : 0);
        for (var each = parts.iterator(); each.hasNext() && left >= 0; ) {
            left = bytesLeft(each.next(), value instanceof Collection ? left - 1 : left);
        }
        return left;
    }

    private Facts facts(Target target) {
        if (target.machine() == null || random.nextInt(3) == 0) {
            return pick(remembered);
        }
        var keys = store.keys(target.machine().number());
        List<? extends Row<?, ?>> rows = List.of();
        for (int attempt = 0; attempt < 4 && rows.isEmpty(); attempt++) {
            rows = pick(target.machine().tables()).all().rows(keys, 1 << random.nextInt(ROWS_BITS_MAX));
        }
        if (rows.isEmpty()) {
            return pick(remembered);
        }
        Row<?, ?> row = pick(rows);
        var facts = new Facts().with("lease", row.lease()).with("revision", row.modRevision());
        try {
            return facts.with("", row.key()).with("", row.value());
        } catch (IllegalArgumentException _) {
            // A row of a subspace has more parts than the key of its table.
            return facts;
        }
    }

    private Command asSomeUser(Command command) {
        boolean isWrapped = command instanceof Command.Authenticated || command instanceof Command.Audited;
        return isWrapped ? command : new Command.Authenticated(random.nextBoolean() ? User.ROOT : NARROW_USER, command);
    }

    private void send(Command command) {
        last = command;
        apply(asSomeUser(command));
    }

    /// Returns null if a member would not propose the command.
    private @Nullable CommandResult apply(Command command) {
        byte[] encoded;
        try {
            encoded = CommandCodec.encode(command);
        } catch (RuntimeException _) {
            return null;
        }
        if (encoded.length > Generator.REQUEST_BYTES_MAX
                || (log.featureLevel() < FeatureLevel.NEWEST && levelOf(command) > log.featureLevel())) {
            return null;
        }
        sent.add(new GoldenLog.Entry(checked.term(), store.applied().index() + 1, timeMillis, List.of(command)));
        CommandResult result = checked.apply(encoded, timeMillis);
        if (isTraced) {
            System.getLogger("fuzz").log(System.Logger.Level.INFO, lastRequest() + " -> " + shortened(result));
        }
        return result;
    }

    /// Returns the lowest feature level at which a member proposes a command.
    private static int levelOf(Command command) {
        return switch (command) {
            case MembershipChange.Publish publish
            when publish.auditRetentionMillis() != AuditRecord.RETENTION_MILLIS_DEFAULT -> FeatureLevel.SECOND;
            case AuthChange change -> change.featureLevel();
            case Command.ModuleRequest request ->
                Math.max(ValueCodec.levelOf(request.request()), redisLevelOf(request));
            case Command.RaiseFeatureLevel(int level) -> Byte.toUnsignedInt((byte) level);
            case Command.Batch(var commands) ->
                commands.stream().mapToInt(FuzzRun::levelOf).reduce(FeatureLevel.FIRST, Math::max);
            case Command.Authenticated named ->
                Math.max(levelOf(named.command()), named.proofs().isEmpty() ? FeatureLevel.FIRST : FeatureLevel.SECOND);
            case Command.Audited audited ->
                audited.retentionMillis() == AuditRecord.RETENTION_MILLIS_DEFAULT
                        ? levelOf(audited.command())
                        : Math.max(levelOf(audited.command()), FeatureLevel.SECOND);
            case Command.RecordAudit(var action) when action.isFailedLogin() -> FeatureLevel.SECOND;
            default -> FeatureLevel.FIRST;
        };
    }

    /// A member refuses a newer command of Redis before it proposes anything. Only a script can call one.
    private static int redisLevelOf(Command.ModuleRequest request) {
        if (request.module() != RedisModule.NUMBER
                || !(RedisModule.MACHINE.operationOf(request) instanceof RedisOperation.Execute execute)) {
            return FeatureLevel.FIRST;
        }
        return execute.commands().stream()
                .map(words -> words.size() == 0 ? null : RedisCommands.find(words.name()))
                .filter(Objects::nonNull)
                .mapToInt(RedisCommand::featureLevel)
                .reduce(FeatureLevel.FIRST, Math::max);
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
