package io.althing.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.althing.platform.feature.Features;
import io.althing.platform.state.TypedStateMachine;
import java.util.ArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a feature leaves to the platform.
@Tag("extended")
class FeatureRulesTest {
    private static JavaClasses imported;

    @BeforeAll
    static void importClasses() {
        imported = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("/simulation/") && !location.contains("/todo/api/"))
                .importPackages("io.althing.feature", "io.althing.example.todo");
    }

    /// The imported classes take about 50 MB of heap, which later tests in this JVM need.
    @AfterAll
    static void releaseClasses() {
        imported = null;
    }

    /// @param targets matches the full names of methods, constructors and fields, without
    ///     parameters
    private static void forbid(String targets, String because) {
        Pattern pattern = Pattern.compile(targets);
        noClasses()
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "the target is " + targets,
                        access -> pattern.matcher(nameOf(access)).matches()))
                .because(because)
                .check(imported);
    }

    private static String nameOf(JavaAccess<?> access) {
        return access.getTargetOwner().getName() + "." + access.getName();
    }

    @Test
    void noFeatureCreatesAThreadOrAnExecutor() {
        forbid(
                "java\\.lang\\.Thread\\.(<init>|of\\w+|startVirtualThread)|java\\.util\\.Timer\\..*"
                        + "|java\\.util\\.concurrent\\.(Executors\\..*|ForkJoinPool\\..*|\\w*Executor\\.<init>)"
                        + "|.*\\.CompletableFuture\\.(delayedExecutor|completeOnTimeout|orTimeout)"
                        + "|.*\\.(SingleThreadScheduler|\\w*EventLoopGroup)\\.<init>|.*\\.ProtocolContext\\.threads",
                "background work is a controller, which the simulator can run");
        noClasses()
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "a future continues in the common pool",
                        access -> access.getTargetOwner().getName().startsWith("java.util.concurrent.Complet")
                                && access.getName().endsWith("Async")
                                && !access.getTarget().getFullName().endsWith("Executor)")))
                .check(imported);
    }

    /// A native service may have timers for its open streams.
    @Test
    void noFeatureWorksInTheBackgroundWithTimers() {
        noClasses()
                .that()
                .resideOutsideOfPackage("..service.nativeapi")
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "the target is a timer",
                        access -> nameOf(access)
                                .matches(".*\\.(ProtocolContext\\.timers|ScheduledExecutorService\\..*)")))
                .because("background work is a controller, which the simulator can run")
                .check(imported);
    }

    @Test
    void noFeatureAsksWhoLeads() {
        forbid(
                ".*\\.leaderId|.*\\$MemberStatus\\.role",
                "only a majority can confirm leadership: see ControllerSpec.Placement");
    }

    @Test
    void noFeatureEncodesItsStateByHand() {
        forbid(
                "io\\.althing\\.store\\.data\\.(ByteWriter|ByteReader|Flags)\\..*|java\\.io\\.Data(In|Out)put\\w*\\..*"
                        + "|.*\\.(Workspace\\.(put|delete)|(Workspace|KeyspaceView)\\.(get|range\\w*))"
                        + "|.*\\$ModuleRequest\\.<init>",
                "bytes are derived from records, and compared with a schema: see Table");
        assertThat(Features.stateMachines().all()).allMatch(TypedStateMachine.class::isInstance);
    }

    @Test
    void noFeatureReadsOrFollowsTheStoreByItself() {
        forbid(
                ".*\\.(Member\\.awaitLinearizable|StoreView\\.authorizer|WatchHub\\.open)"
                        + "|.*\\.ProtocolContext\\.watch",
                "StateAccess checks the permission, and goes on after compactions and snapshots");
    }

    @Test
    void constructorsOfStoredRecordsCheckNothing() {
        var findings = new ArrayList<String>();
        for (var stateMachine : Features.stateMachines().all()) {
            for (Class<?> type : ((TypedStateMachine<?>) stateMachine).schema().types()) {
                if (type.isRecord() && imported.contain(type)) {
                    canonicalConstructor(type).getCallsFromSelf().stream()
                            .filter(access ->
                                    nameOf(access).matches(".*Exception\\.<init>|.*\\.(check|require|valid)\\w*"))
                            .forEach(access -> findings.add(access.getDescription()));
                }
            }
        }
        assertThat(findings).as("checks that belong into Validated.validate").isEmpty();
    }

    private static JavaConstructor canonicalConstructor(Class<?> record) {
        var types = new ArrayList<Class<?>>();
        for (var component : record.getRecordComponents()) {
            types.add(component.getType());
        }
        return imported.get(record).getConstructor(types.toArray(Class<?>[]::new));
    }
}
