package io.althing.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.elements.ClassesShouldConjunction;
import com.tngtech.archunit.lang.syntax.elements.GivenClassesConjunction;
import io.althing.platform.expansion.Expansion;
import io.althing.platform.expansion.JsonText;
import io.althing.platform.expansion.YamlText;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.Features;
import io.althing.platform.read.OwnState;
import io.althing.platform.scope.ScopedThreads;
import io.althing.store.memory.HeapShare;
import io.althing.store.module.KeyspaceView;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The dependencies between modules and packages, and what their code may use.
@Tag("extended")
class ArchitectureRulesTest {
    private static JavaClasses imported;

    private static final Map<String, Pattern> PATTERNS = new HashMap<>();
    private static final int TYPES_PER_PACKAGE_MAX = 25;

    /// What every feature and protocol may use.
    private static final String BELOW_FEATURES = "platform api raft store node format.json";

    /// Replicated logic: the same input must lead to the same state on every member and in every
    /// replay.
    private static final String[] DETERMINISTIC = {
        "io.althing.raft..",
        "io.althing.gossip",
        "io.althing.gossip.message..",
        "io.althing.store",
        "io.althing.store.account..",
        "io.althing.store.auth..",
        "io.althing.store.cluster..",
        "io.althing.store.command..",
        "io.althing.store.data..",
        "io.althing.store.encoding..",
        "io.althing.store.index..",
        "io.althing.store.keyspace..",
        "io.althing.store.module..",
        "io.althing.store.query..",
        "io.althing.store.share..",
        "io.althing.store.site..",
        "io.althing.store.tree..",
        "io.althing.platform.encoding",
        "io.althing.platform.state",
        "io.althing.feature.*.state.."
    };

    /// The classes of a member that have threads without scopes. None of them reads or parses data
    /// for a request.
    private static final List<String> THREADS_WITHOUT_SCOPES = List.of(
            "OutboundThreads",
            "PasswordHasher",
            "TlsResources",
            "OptionalTls",
            "TrainingLoad",
            "InitialPeers",
            "MembersFile",
            "MemberRuntime",
            "SiteLinks",
            "DirectoryProgress",
            "ConsoleAssets",
            "TemporaryFolder",
            "CtlMain",
            "Main");

    @BeforeAll
    static void importClasses() {
        imported = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(ArchitectureRulesTest::isWritten)
                .importPackages("io.althing");
    }

    /// The imported classes take over 200 MB of heap, which later tests in this JVM need.
    @AfterAll
    static void releaseClasses() {
        imported = null;
    }

    /// Leaves out generated classes, which are half of the code. Their small interfaces are enough
    /// to define the layer.
    private static boolean isWritten(Location location) {
        return !(location.contains("/io/althing/api/") || location.contains("/todo/api/"))
                || location.contains("OrBuilder.class");
    }

    /// Compiles each pattern once, because the rules apply it to every call in the code.
    private static boolean matches(String text, String pattern) {
        return PATTERNS.computeIfAbsent(pattern, Pattern::compile).matcher(text).matches();
    }

    private static void check(ArchRule rule) {
        rule.check(imported);
    }

    /// Each module may use only the modules in its entry.
    @Test
    void dependenciesPointDownwards() {
        Map<String, String> uses = new TreeMap<>(Map.ofEntries(
                Map.entry("raft", ""),
                Map.entry("gossip", ""),
                Map.entry("journal", "raft"),
                Map.entry("store", ""),
                Map.entry("node", "raft journal store"),
                Map.entry("backup", "raft journal store node"),
                Map.entry("format.bolt", ""),
                Map.entry("platform", "raft store node api format.json"),
                Map.entry("feature.coordination", BELOW_FEATURES),
                Map.entry("feature.zookeeper", BELOW_FEATURES),
                Map.entry("feature.registry", BELOW_FEATURES + " client"),
                Map.entry("feature.consul", BELOW_FEATURES),
                Map.entry("feature.config", BELOW_FEATURES),
                Map.entry("feature.messaging", BELOW_FEATURES + " feature.coordination feature.tasks"),
                Map.entry("feature.transactions", BELOW_FEATURES + " feature.messaging"),
                Map.entry("feature.kubernetes", BELOW_FEATURES + " feature.registry"),
                Map.entry("feature.redis", BELOW_FEATURES),
                Map.entry("feature.stacks", BELOW_FEATURES),
                Map.entry("feature.tasks", BELOW_FEATURES),
                Map.entry("feature.keys", BELOW_FEATURES + " feature.messaging"),
                Map.entry("protocol.terraform", BELOW_FEATURES + " feature.stacks"),
                Map.entry("protocol.etcd", BELOW_FEATURES + " feature.coordination format.bolt"),
                Map.entry("protocol.zookeeper", BELOW_FEATURES + " feature.zookeeper"),
                Map.entry("protocol.consul", BELOW_FEATURES + " feature.registry feature.consul format.hcl"),
                Map.entry("protocol.dns", BELOW_FEATURES + " protocol.consul feature.registry feature.consul"),
                Map.entry("protocol.apollo", BELOW_FEATURES + " feature.config"),
                Map.entry("protocol.nacos", BELOW_FEATURES + " feature.config feature.registry client"),
                Map.entry(
                        "protocol.seata", BELOW_FEATURES + " feature.transactions feature.registry feature.zookeeper"),
                Map.entry("protocol.rocketmq", BELOW_FEATURES + " feature.messaging"),
                Map.entry("protocol.kubernetes", BELOW_FEATURES + " feature.kubernetes feature.coordination"),
                Map.entry("protocol.redis", BELOW_FEATURES + " feature.redis"),
                Map.entry("server", BELOW_FEATURES + " protocol.etcd agent backup journal cli client lab"),
                Map.entry("lab", "raft gossip store format.json"),
                Map.entry("api", ""),
                Map.entry("embedded", ""),
                Map.entry("client", "api"),
                Map.entry("format.json", ""),
                Map.entry("format.hcl", "format.json"),
                Map.entry("stacks", "api client format.hcl format.json"),
                Map.entry("tasks", "client api"),
                Map.entry("cli", "api client stacks format.hcl format.json"),
                Map.entry(
                        "agent",
                        "gossip store platform feature.registry feature.kubernetes protocol.consul protocol.dns"
                                + " format.hcl format.json client stacks"),
                Map.entry("spring", "client"),
                Map.entry("kafka", "client"),
                Map.entry("examples", "client"),
                Map.entry("example.demo", "client cli"),
                Map.entry("example.todo", "platform api store"),
                Map.entry("example.transfer", "client testkit"),
                Map.entry(
                        "testkit",
                        "api cli client embedded server platform node raft store feature.coordination"
                                + " feature.kubernetes"),
                Map.entry("bench", "api client testkit"),
                Map.entry("simulation", "raft gossip journal store node platform"),
                Map.entry(
                        "chaos",
                        "client testkit simulation platform raft journal store node feature.coordination"
                                + " feature.keys.simulation")));
        for (String module : List.copyOf(uses.keySet())) {
            if (module.startsWith("feature.") && imported.containPackage("io.althing." + module + ".simulation")) {
                // Only chaos names one of these.
                uses.put(module + ".simulation", uses.get(module) + " simulation " + module);
            }
            assertThat(imported.containPackage("io.althing." + module))
                    .as(module)
                    .isTrue();
        }
        // Consul's sessions end with health checks.
        uses.merge("feature.consul.simulation", " feature.registry", String::concat);
        // It runs the transactions of the SDK, with locks and sagas in their commits.
        uses.merge("feature.keys.simulation", " client feature.coordination feature.transactions", String::concat);
        // The standbys of its simulation follow real backups.
        uses.merge("feature.coordination.simulation", " backup", String::concat);
        // It runs the reference counting of the runtime.
        uses.merge("feature.tasks.simulation", " tasks", String::concat);
        Map<String, String> modules = new HashMap<>();
        Set<String> findings = new TreeSet<>();
        for (JavaClass each : imported) {
            String module = modules.computeIfAbsent(each.getPackageName(), name -> moduleOf(name, uses.keySet()));
            if (module.isEmpty()) {
                findings.add(each.getPackageName() + " belongs to no module of this list");
            }
            Set<String> allowed = Set.of(uses.getOrDefault(module, "").split(" "));
            for (Dependency dependency : each.getDirectDependenciesFromSelf()) {
                String used = modules.computeIfAbsent(
                        dependency.getTargetClass().getPackageName(), name -> moduleOf(name, uses.keySet()));
                if (!module.isEmpty() && !used.isEmpty() && !used.equals(module) && !allowed.contains(used)) {
                    findings.add(module + " uses " + used + ": " + dependency.getDescription());
                }
            }
        }
        assertThat(findings).isEmpty();
    }

    /// Returns the innermost module with a package, or an empty string for others.
    private static String moduleOf(String name, Set<String> modules) {
        return modules.stream()
                .filter(module -> (name + ".").startsWith("io.althing." + module + "."))
                .max(Comparator.comparingInt(String::length))
                .orElse("");
    }

    private static void usesOnly(String module, String because, String... libraries) {
        check(classes()
                .that()
                .resideInAPackage("io.althing." + module + "..")
                .should()
                .onlyDependOnClassesThat(
                        JavaClass.Predicates.resideInAnyPackage("io.althing..", "com.google.errorprone.annotations..")
                                .or(JavaClass.Predicates.resideInAnyPackage(libraries)))
                .because(because));
    }

    @Test
    void consensusAndFileFormatsUseTheJdkOnly() {
        usesOnly(
                "raft",
                "consensus runs in the simulator and must be readable without knowing a library",
                "java.lang..",
                "java.util",
                "java.util.function",
                "java.util.random",
                "java.util.stream",
                "java.nio",
                "org.jspecify.annotations");
        usesOnly(
                "gossip",
                "it runs in the simulator",
                "java.lang..",
                "java.util..",
                "java.nio..",
                "java.security..",
                "javax.crypto..",
                "org.jspecify.annotations");
        usesOnly(
                "format.bolt",
                "a file format does not depend on what is stored in it",
                "java..",
                "org.jspecify.annotations");
    }

    @Test
    void stateMachinesUseTheStoreAndTheirOwnClassesOnly() {
        for (Feature feature : Features.installed()) {
            String state = "io.althing.feature." + feature.name() + ".state..";
            if (feature.getClass().getName().startsWith("io.althing.feature.")) {
                check(classes()
                        .that()
                        .resideInAPackage(state)
                        .should()
                        .onlyDependOnClassesThat()
                        .resideInAnyPackage(
                                state,
                                "io.althing.platform.state",
                                "io.althing.platform.encoding",
                                "io.althing.store..",
                                "java..",
                                "org.jspecify.annotations")
                        .because("a state machine knows no service and no wire protocol"));
            }
        }
    }

    @Test
    void librariesForUsersHaveFewDependencies() {
        usesOnly(
                "client",
                "its dependencies become dependencies of users' programs",
                "io.etcd.jetcd.api..",
                "io.grpc",
                "io.grpc.stub..",
                "com.google.protobuf..",
                "io.micrometer.core.instrument..",
                "org.snakeyaml.engine..",
                "java..",
                "javax.crypto..",
                "javax.sql..",
                "javax.transaction.xa..",
                "javax.net.ssl..",
                "org.jspecify.annotations..");
        usesOnly(
                "cli",
                "the command line uses the public SDK",
                "picocli..",
                // The SDK returns the messages of live migrations unchanged.
                "com.google.protobuf..",
                "com.fasterxml.jackson..",
                "com.github.difflib..",
                // The command `api` passes generated methods to the SDK.
                "io.grpc",
                "org.snakeyaml.engine..",
                "org.apache.zookeeper..",
                // ZooKeeper's own serialisation, which its classes for snapshots take as a parameter.
                "org.apache.jute..",
                // Parses the statements of SQL dumps.
                "com.alibaba.druid.sql..",
                // Signs requests to a broker of RocketMQ.
                "javax.crypto..",
                // HTTP over Unix sockets.
                "io.netty..",
                "java..",
                "javax.net.ssl..",
                "org.jspecify.annotations..");
    }

    @Test
    void theExamplesAndTheStarterHaveFewDependencies() {
        usesOnly(
                "examples",
                "users copy their code",
                "io.ray.api..",
                "java..",
                "com.sun.net.httpserver..",
                "org.jspecify.annotations..");
        usesOnly(
                "spring",
                "it runs in users' programs with other libraries",
                "org.springframework..",
                "org.aopalliance..",
                "net.javacrumbs.shedlock..",
                "io.micrometer.core.instrument..",
                "reactor.core..",
                "org.reactivestreams..",
                "tools.jackson..",
                "com.fasterxml.jackson..",
                "jakarta.servlet..",
                "feign..",
                "io.grpc..",
                "java..",
                "javax.sql..",
                "javax.transaction.xa..",
                "org.jspecify.annotations..");
    }

    @Test
    void theCoreUsesNoProtocolLibrary() {
        check(noClasses()
                .that()
                .resideInAnyPackage(
                        "io.althing.journal..", "io.althing.store..", "io.althing.node..", "io.althing.backup..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.grpc..", "io.etcd..")
                .because("protocols depend on the core, never the other way"));
        check(noClasses()
                .that()
                .resideInAnyPackage("io.althing.journal..", "io.althing.store..", "io.althing.node..")
                .and()
                .resideOutsideOfPackage("io.althing.node.transport..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty..")
                .because("the simulator runs this code on a simulated network"));
        check(noClasses()
                .that()
                .resideInAPackage("io.althing.platform..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.etcd..")
                .because("it is shared by all protocols"));
    }

    @Test
    void onlyTheEdgesThatSpeakGrpcUseItsErrors() {
        String edges = String.join(
                "|",
                "platform\\.(grpc|gateway)\\..*",
                // Interceptors and tracers, which see the status that ends a call.
                ".*Interceptor|.*\\.(CountedRequests|MeteredCall|ReportedCall|InboundBudget|GrpcMetrics|Tracing)",
                "server\\.traffic\\..*",
                "protocol\\.nacos\\.wire\\.PayloadMarshaller",
                // Clients.
                ".*\\.(GrpcCaller|EndpointOptions|StatusCommand|TrainingConnection|WaitReadyCommand)");
        check(noClasses()
                .that()
                .resideInAnyPackage(
                        "io.althing.platform..", "io.althing.feature..", "io.althing.protocol..", "io.althing.server..")
                .and()
                .haveNameNotMatching("io\\.althing\\.(" + edges + ")(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("io\\.grpc\\.Status.*")
                .because("a request fails with a RequestException, which each protocol translates"));
    }

    @Test
    void protocolsAskThePlatformForTheAddressesOfMembers() {
        check(noClasses()
                .that()
                .resideInAnyPackage("io.althing.protocol..", "io.althing.feature..")
                .and()
                // The first passes the URLs to the platform, and the second keeps pods away from them.
                .haveNameNotMatching(".*\\.(ClusterService|PodConnections)")
                .should()
                .callMethod("io.althing.node.Member$MemberView", "clientUrls")
                .because("only Addresses knows which address works for a client"));
    }

    @Test
    void onlyS3StorageUsesTheAwsSdk() {
        check(noClasses()
                .that()
                .haveNameNotMatching("io\\.althing\\.backup\\.storage\\.S3Storage.*")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("software.amazon..")
                .because("the AWS SDK needs twelve megabytes of memory"));
    }

    @Test
    void onlyTheSpringModulesUseSpring() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage("io.althing.spring..")
                // Only Spring itself loads these.
                .and()
                .haveNameNotMatching("io.althing.embedded.Spring.*")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.springframework..", "net.javacrumbs..")
                .because("the SDK must work without a framework"));
    }

    @Test
    void chaosUsesOnlyTheClientsAndChecksOfTheSimulator() {
        check(noClasses()
                .that()
                .resideInAPackage("io.althing.chaos..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.althing.simulation", "io.althing.simulation.cluster..", "io.althing.simulation.command..")
                .because("its cluster consists of real processes"));
    }

    @Test
    void internalPackagesStayInternal() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage("io.althing.store..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.althing.store.tree..", "io.althing.store.encoding..")
                .because("only the store knows its index and its rows"));
    }

    @Test
    void packagesFormNoCycles() {
        Map<String, Set<String>> uses = new HashMap<>();
        for (JavaClass each : imported) {
            Set<String> used = uses.computeIfAbsent(each.getPackageName(), _ -> new HashSet<>());
            each.getDirectDependenciesFromSelf()
                    .forEach(dependency -> used.add(dependency.getTargetClass().getPackageName()));
            used.remove(each.getPackageName());
        }
        // Without packages that use no others, again and again, only cycles and their users are left.
        while (uses.values().removeIf(used -> used.stream().noneMatch(uses::containsKey))) {}
        if (!uses.isEmpty()) {
            // Slower, and names the classes.
            check(slices().matching("io.althing.(**)").should().beFreeOfCycles());
        }
    }

    @Test
    void theTopClassesOfTheStoreFormNoCycle() {
        Map<String, Set<String>> uses = new TreeMap<>();
        for (JavaClass each : imported.getPackage("io.althing.store").getClasses()) {
            Set<String> used = uses.computeIfAbsent(outermostName(each), _ -> new HashSet<>());
            each.getDirectDependenciesFromSelf()
                    .forEach(dependency -> used.add(outermostName(dependency.getTargetClass())));
            used.remove(outermostName(each));
        }
        while (uses.values().removeIf(used -> used.stream().noneMatch(uses::containsKey))) {}
        assertThat(uses.keySet()).as("classes in a cycle, and their users").isEmpty();
    }

    private static String outermostName(JavaClass type) {
        return type.getName().replaceFirst("\\$.*", "");
    }

    @Test
    void packagesAreSmall() {
        Map<String, Integer> types = new TreeMap<>();
        for (JavaClass each : imported) {
            boolean isGenerated = each.getPackageName().startsWith("io.althing.api");
            if (each.isTopLevelClass() && !isGenerated && !each.getSimpleName().equals("package-info")) {
                types.merge(each.getPackageName(), 1, Integer::sum);
            }
        }
        types.values().removeIf(count -> count <= TYPES_PER_PACKAGE_MAX);
        assertThat(types).isEmpty();
    }

    @Test
    void replicatedLogicReadsNoClockAndNoRandomness() {
        check(useClockOrRandomness(noClasses().that().resideInAnyPackage(DETERMINISTIC))
                .because("every member must reach the same state from the same log"));
        check(useClockOrRandomness(noClasses()
                        .that()
                        .resideInAnyPackage("io.althing.simulation..", "io.althing.feature.*.simulation..")
                        .and()
                        .resideOutsideOfPackages("io.althing.simulation.command..", "io.althing.simulation.patch..")
                        .and()
                        // It has a thread for each blocking client, and lets only one of them run at a time.
                        .doNotHaveSimpleName("TurnScheduler")
                        .and()
                        // The SDK takes an Instant, which it creates from the simulated time.
                        .doNotHaveSimpleName("StepConsumer"))
                .because("a seed must give the same run on every machine"));
    }

    private static ClassesShouldConjunction useClockOrRandomness(GivenClassesConjunction classes) {
        return classes.should()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "identityHashCode", Object.class)
                .orShould()
                .callMethod(Math.class, "random")
                .orShould()
                .callMethod(UUID.class, "randomUUID")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(Instant.class, Clock.class, Random.class, ThreadLocalRandom.class, Thread.class);
    }

    @Test
    void replicatedLogicIteratesInAFixedOrder() {
        check(noClasses()
                .that()
                .resideInAnyPackage(DETERMINISTIC)
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(HashMap.class, HashSet.class)
                .orShould()
                .callMethodWhere(
                        DescribedPredicate.describe("create an immutable set or map", ArchitectureRulesTest::isSalted))
                .because("their order differs from run to run"));
    }

    /// The order of these collections is different in every run of the JVM.
    private static boolean isSalted(JavaCall<?> call) {
        JavaClass owner = call.getTargetOwner();
        return (owner.isEquivalentTo(Set.class) || owner.isEquivalentTo(Map.class))
                && call.getName().matches("of|copyOf|ofEntries");
    }

    @Test
    void protocolsAndListenersSeeTheClientBehindAProxy() {
        check(noClasses()
                .that()
                .resideInAnyPackage("io.althing.protocol..", "io.althing.platform..", "io.althing.server..")
                .should()
                .callMethodWhere(DescribedPredicate.describe(
                        "read the other end of a channel",
                        call -> call.getName().equals("remoteAddress")
                                && call.getTargetOwner().getName().startsWith("io.netty.")))
                .because("that may be a proxy: use NettyChannels.clientAddress"));
    }

    @Test
    void classNamesDescribeTheirPurpose() {
        check(noClasses()
                .should()
                .haveNameMatching(".*\\.(Abstract|Base)[A-Z]\\w*|.*(Util|Utils|Helper|Impl)")
                .because("such names say nothing about the purpose of a class"));
    }

    /// The SDK has its own classes for the server's records, under the same names.
    @Test
    void noTwoClassesOutsideTheSdkHaveOneName() {
        assertThat(imported.stream()
                        .filter(type ->
                                type.isTopLevelClass() && !type.getName().matches("io.althing.(client|api)\\..*"))
                        .map(type -> type.getSimpleName())
                        .filter(name -> !Set.of("package-info", "Main").contains(name)))
                .doesNotHaveDuplicates();
    }

    @Test
    void theServerCompilesOnlyItsOwnExpressionsWithTheEngineOfTheJdk() {
        check(noClasses()
                .that()
                .resideInAnyPackage("io.althing.platform..", "io.althing.feature..", "io.althing.protocol..")
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "a pattern is compiled that is no constant",
                        access -> access.getTarget().getFullName().startsWith("java.util.regex.Pattern.compile(")
                                && !access.getOrigin().getName().equals("<clinit>")))
                .because("a client's expression can backtrack for years: see Regex"));
    }

    private static GivenClassesConjunction noClassesOfMembers() {
        return noClasses()
                .that()
                .resideInAnyPackage(
                        "io.althing.platform..",
                        "io.althing.feature..",
                        "io.althing.protocol..",
                        "io.althing.server..");
    }

    @Test
    void membersReadTheYamlOfClientsThroughYamlText() {
        check(noClassesOfMembers()
                .and()
                // These read files of the operator.
                .haveNameNotMatching(".*\\.(SettingsFile|DatacenterOptions)")
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "YAML is parsed without YamlText", ArchitectureRulesTest::parsesYamlDirectly))
                .because("the parser can expand a short text until it fills the heap"));
    }

    private static boolean parsesYamlDirectly(JavaAccess<?> access) {
        String owner = access.getTargetOwner().getName();
        if (matches(
                owner, "org\\.snakeyaml\\..*\\.(Load|Parse|Compose)|io\\.althing\\..*\\.(DocumentItems|YamlValues)")) {
            return true;
        }
        boolean takesText = owner.endsWith(".scanner.StreamReader")
                || owner.endsWith(".NacosArchive") && access.getName().equals("unpack");
        return takesText && !originUses(access, YamlText.class);
    }

    @Test
    void membersDecompressTheDataOfClientsInOnePlace() {
        check(noClassesOfMembers()
                .and()
                .haveNameNotMatching(".*\\.Expansion")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("java\\.util\\.(zip|jar)\\.(Inflater.*|.*(GZIP|Zip|Jar)(InputStream|File))")
                .because("a few bytes can decompress to gigabytes: see Expansion, and NacosArchive for ZIP files"));
        check(noClassesOfMembers()
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "an archive is read without checkpoints",
                        access -> access.getTarget().getFullName().contains(".NacosArchive.unpack(")
                                && !originUses(access, Expansion.class))));
    }

    private static boolean originUses(JavaAccess<?> access, Class<?> type) {
        return access.getOriginOwner().getAccessesFromSelf().stream()
                .anyMatch(other -> other.getOrigin().equals(access.getOrigin())
                        && other.getTargetOwner().isEquivalentTo(type));
    }

    @Test
    void membersReadJsonThroughJsonText() {
        check(noClassesOfMembers()
                .and()
                .doNotBelongToAnyOf(JsonText.class)
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "JSON is parsed without JsonText", ArchitectureRulesTest::parsesJsonDirectly))
                .because("only JsonText passes the checkpoints of the scope"));
    }

    private static boolean parsesJsonDirectly(JavaAccess<?> access) {
        String target = access.getTarget().getFullName();
        boolean isParser = matches(target, ".*\\.Json(Dialect|Records)\\.(parse|tokens)\\(.*")
                || matches(target, "com\\.fasterxml\\.jackson\\..*\\.(readTree|readValues?|createParser)\\(.*");
        if (!isParser || matches(target, ".*\\([\\w.]*\\.JsonParser[,)].*")) {
            return false;
        }
        return !matches(target, ".*\\(java\\.io\\.(Reader|InputStream)[,)].*") || !originUses(access, JsonText.class);
    }

    @Test
    void jacksonIsTheOnlyJsonLibrary() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages("io.althing.testkit..", "io.althing.chaos..", "io.althing.bench..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("com.google.gson..", "com.alibaba.fastjson*..", "net.minidev.json..")
                .because("other libraries bring these along: use Jackson, through formats/json"));
    }

    /// The JDK's client can neither use a Unix socket nor connect to an address that has been checked.
    @Test
    void outboundHttpUsesTheJdkClientWherePossible() {
        check(noClasses()
                .that()
                // Java 8 has no other client.
                .resideOutsideOfPackages("io.althing.bench..", "io.althing.embedded")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(".*\\.Https?URLConnection|(okhttp3|org\\.apache\\.(hc|http))\\..*"));
        check(noClasses()
                .that()
                .haveNameNotMatching(".*\\.(UnixSocketRequest|OutboundConnections)(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .haveSimpleName("HttpClientCodec")
                .because("java.net.http is the client for outbound HTTP"));
        check(noClasses()
                .that()
                .resideInAnyPackage("io.althing.feature..", "io.althing.protocol..", "io.althing.agent..")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("io.netty.bootstrap.Bootstrap")
                .because("OutboundConnections connects to checked addresses"));
    }

    /// The platform opens a scope for each task of its threads, and for each message on an event
    /// loop. So other threads must not exist, or must not read and parse.
    @Test
    void requestsAreServedOnlyOnThreadsWithScopes() {
        check(noClassesOfMembers()
                .and()
                .haveNameNotMatching(".*\\.(" + String.join("|", THREADS_WITHOUT_SCOPES) + ")(\\$.*)?")
                .and()
                .resideOutsideOfPackage("..simulation..")
                .and()
                .doNotBelongToAnyOf(ScopedThreads.class)
                .should()
                .accessTargetWhere(
                        DescribedPredicate.describe("a thread is created", ArchitectureRulesTest::createsThread))
                .because("work outside of a WorkScope is neither measured nor cancelled: see ScopedThreads"));
        check(noClassesOfMembers()
                .and()
                .haveNameMatching(".*\\.(" + String.join("|", THREADS_WITHOUT_SCOPES) + ")(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(JsonText.class, YamlText.class, Expansion.class, OwnState.class, KeyspaceView.class)
                .because("their threads have no scopes"));
    }

    private static boolean createsThread(JavaAccess<?> access) {
        String target = access.getTarget().getFullName();
        return matches(
                        target,
                        "java\\.util\\.concurrent\\.(Executors\\.new|"
                                + "\\w*(PoolExecutor|JoinPool)\\.(<init>|commonPool)).*")
                || matches(target, "java\\.lang\\.Thread(\\$[\\w$]+)?\\.(<init>|start|unstarted).*")
                || matches(target, "java\\.util\\.concurrent\\.Completa?\\w+\\.\\w+Async\\(.*")
                        && !target.endsWith("Executor)")
                || matches(target, "java\\.util\\..*\\.parallel(Stream)?\\(\\)");
    }

    @Test
    void replicatedLogicPassesNoCheckpoints() {
        check(noClasses()
                .that()
                .resideInAnyPackage(DETERMINISTIC)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.althing.platform.scope", "io.althing.platform.expansion")
                .because("members would cancel different commands"));
    }

    @Test
    void onlyHeapShareAsksForTheSizeOfAMembersHeap() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages("io.althing.tasks..", "io.althing.testkit..")
                .and()
                .doNotBelongToAnyOf(HeapShare.class)
                .should()
                .callMethod(Runtime.class, "maxMemory")
                .because("one table must show how the heap is divided"));
    }

    @Test
    void whatACommandDoesIsIndependentOfTheHeap() {
        check(noClasses()
                .that()
                .resideInAnyPackage(DETERMINISTIC)
                .or()
                .resideInAnyPackage("io.althing.feature.*.state..", "io.althing.platform.state..")
                .and()
                // These size the cache, and limit reads outside of apply.
                .haveNameNotMatching(".*\\.(StoreOptions|PublishedKeyspaceView|PublishedReads)")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.althing.store.memory")
                .because("members can have different heaps"));
    }

    @Test
    void javaSerializationIsNotUsed() {
        // Ray's API passes JDK objects that nothing else can read without flags of the JVM. JavaForm
        // reads them only from authenticated processes, which may run code anyway, and under an
        // allow-list. No member uses it.
        check(noClasses()
                .that()
                .haveNameNotMatching("io\\.althing\\.tasks\\.serial\\.JavaForm(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.io.ObjectInputStream")
                .because("it can execute code from its input"));
    }

    @Test
    void onlyCommandsWriteToTheStandardStreams() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.althing.bench..",
                        "io.althing.examples..",
                        "io.althing.example.demo",
                        "io.althing.example.transfer..",
                        "io.althing.build..")
                .and()
                .doNotHaveFullyQualifiedName("io.althing.server.StandardStreams")
                .and()
                .doNotHaveFullyQualifiedName("io.althing.tasks.cluster.WorkerAgent")
                .and()
                .doNotHaveFullyQualifiedName("io.althing.stacks.plugin.PluginMain")
                .and()
                .doNotHaveFullyQualifiedName("io.althing.tasks.node.NodeMain")
                .and()
                .doNotHaveFullyQualifiedName("io.althing.simulation.Main")
                .and()
                .doNotHaveFullyQualifiedName("io.althing.chaos.Main")
                .should()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")
                .because("libraries log"));
    }
}
