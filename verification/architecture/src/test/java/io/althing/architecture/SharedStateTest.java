package io.althing.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Searches for state that several event loops could change at the same time. The search begins at
/// the objects that all connections share, and follows the types of their fields. It reports each
/// class that changes a plain field or collection after its construction, and has no lock at all.
///
/// It cannot tell whether a class uses its lock correctly. Error Prone does that for `@GuardedBy`.
class SharedStateTest {
    private static final Pattern SOURCES =
            Pattern.compile(".*/(platform|programs/server|protocols/\\w+|features/\\w+)/src/main/java/.*");

    /// The context, the client port, the services of gRPC, the features, and the parallel protocols.
    private static final Pattern ROOT =
            Pattern.compile("class (ProtocolContext|ClientListener)\\b|record HttpServices\\b"
                    + "|extends \\w+Grpc\\.\\w+ImplBase|implements RunningFeature|isParallel\\(\\) \\{\\s+return true");

    private static final Pattern FIELD = Pattern.compile("(?m)^ {4}(?!(?:\\w+ )?static|return)"
            + "(?<modifiers>(?:(?:private|public|protected|final|volatile) )*)(?<type>[\\w@][\\w.@<>?,\\[\\] ]*) "
            + "(?<name>\\w+)(?<value> =[^;]*)?;");
    private static final Pattern COMPONENTS = Pattern.compile("(?m)^(?:public )?record \\w+(?:<.*?>)?\\(([^)]*)\\)");
    private static final Pattern TYPE = Pattern.compile("\\b[A-Z]\\w+");
    private static final Pattern UNSAFE_COLLECTION = Pattern.compile("new (Hash|LinkedHash|Tree|Array|Enum)\\w+<");
    private static final Pattern LOCK = Pattern.compile("\\bsynchronized\\b|ReentrantLock");

    /// The fields that only one thread changes, each with that thread. If a whole class is named, the
    /// search does not follow its fields.
    private static final Map<String, String> CONFINED = Map.ofEntries(
            Map.entry("ActivityRecord.sharedRevision", "the timers' thread"),
            Map.entry("CallbackExecutor", "the apply thread"),
            Map.entry("ClientListener", "the thread that starts the member"),
            Map.entry("ClusterTraffic.reports", "the thread that computes a SharedResult"),
            Map.entry("FlowControl", "the loop of its connection"),
            Map.entry("LoginDelays", "the thread that hashes passwords"),
            Map.entry("NameTable", "any thread that has the lock of its ClientRecord"),
            Map.entry("OpenUse.place", "any thread that has the lock of its ClientActivity"),
            Map.entry("ProtocolListener", "the thread that starts the member"),
            Map.entry("ProtocolTraffic.leaderId", "the timers' thread"),
            Map.entry("ReadPermissions", "the thread of its request"),
            Map.entry("RedisConnection", "the loop of its connection"),
            Map.entry("RedisEnvironment.wasCutOff", "the timers' thread"),
            Map.entry("Revocations.known", "the thread of the regular check"),
            Map.entry("Revocations.wasRetired", "the thread of the regular check"),
            Map.entry("ScopeTurn", "the thread of the turn"),
            Map.entry("SettlementBatch", "any thread that has the lock of its ConsumerStream"),
            Map.entry("UseCounter", "any thread that has the lock of its ClientRecord"));

    /// Returns the changing fields of a class as `Class.field`, unless the class has a lock.
    private static List<String> unlockedFields(String name, String source) {
        if (LOCK.matcher(source).find() || source.contains("interface " + name)) {
            return List.of();
        }
        String methods = source.replaceAll("(?ms)^ {4}(\\w+ )?" + name + "\\(.*?^ {4}\\}$", "");
        return FIELD.matcher(source)
                .results()
                .filter(field -> isChanged(field, methods))
                .map(field -> name + "." + field.group("name"))
                .toList();
    }

    private static boolean isChanged(MatchResult field, String methods) {
        if (!field.group("modifiers").matches(".*(final|volatile).*")) {
            return true;
        }
        return UNSAFE_COLLECTION.matcher(String.valueOf(field.group("value"))).find()
                && Pattern.compile("\\b" + field.group("name") + "\\s*\\.(put|add|remove|merge|compute|clear|poll)")
                        .matcher(methods)
                        .find();
    }

    private static List<String> typesOfFields(String source) {
        var types = new StringBuilder();
        FIELD.matcher(source).results().forEach(field -> types.append(field.group("type") + " "));
        COMPONENTS.matcher(source).results().forEach(record -> types.append(record.group(1) + " "));
        return TYPE.matcher(types).results().map(MatchResult::group).toList();
    }

    @Test
    void whatEventLoopsShareHasALockOrBelongsToOneThread() throws IOException {
        Map<String, String> sources = new TreeMap<>();
        for (Path file : SourceStyleTest.files(".java")) {
            if (SOURCES.matcher(file.toString()).matches()) {
                sources.put(file.getFileName().toString().replace(".java", ""), Files.readString(file));
            }
        }
        var open = new ArrayDeque<>(sources.keySet());
        open.removeIf(name -> !ROOT.matcher(sources.get(name)).find());
        Set<String> roots = Set.copyOf(open);
        Set<String> seen = new HashSet<>(open);
        Set<String> unlocked = new TreeSet<>();
        while (open.poll() instanceof String name) {
            if (!CONFINED.containsKey(name)) {
                unlocked.addAll(unlockedFields(name, sources.get(name)));
            }
            if (!CONFINED.containsKey(name) || roots.contains(name)) {
                typesOfFields(sources.get(name)).stream()
                        .filter(type -> sources.containsKey(type) && seen.add(type))
                        .forEach(open::add);
            }
        }
        assertThat(seen).hasSizeGreaterThan(100);
        assertThat(unlocked)
                .as("make the class thread-safe, or name the one thread that changes it in CONFINED")
                .isSubsetOf(CONFINED.keySet());
    }

    @Test
    void aCacheWithoutALockIsFound() {
        String source = """
                class Cache {
                    private final Map<String, String> known = new HashMap<>();

                    Cache() {
                        known.put("a", "b");
                    }
                """;
        String method = "    void add() {\n        known.put(\"c\", \"d\");\n    }\n";
        assertThat(unlockedFields("Cache", source)).isEmpty();
        assertThat(unlockedFields("Cache", source + method)).containsExactly("Cache.known");
        assertThat(unlockedFields("Cache", source + method.replace("void", "synchronized void")))
                .isEmpty();
    }
}
