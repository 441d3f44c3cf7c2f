package io.althing.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.simulation.patch.Patch;
import io.althing.simulation.patch.PatchFile;
import io.althing.simulation.patch.SharedPatchCompiler;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Deliberate bugs of features that one store or one small cluster is enough to notice.
@Tag("thorough")
class ModuleMutantsTest {
    /// Those that name this test. `./althing sim --mutants` leaves them out.
    private static final List<Patch> MUTANTS = PatchFile.of(Patch.Kind.MUTANT).stream()
            .filter(mutant -> mutant.test().equals("ModuleMutantsTest"))
            .toList();

    /// The suite runs one of each feature, and `-Dalthing.effort=2` all.
    private static final boolean IS_WHOLE = Integer.getInteger("althing.effort", 1) > 1;

    /// A mutant runs with these seeds until one of them fails.
    private static final List<Long> SEEDS = List.of(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L, 11L, 12L);

    @Test
    void theModelOfTheConfigurationNoticesEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed("configuration-", 10, ConfigCheckTest.class, "randomRequestsDoWhatTheModelSays"))
                .isEmpty();
    }

    @Test
    void participantsOfTransactionsNoticeEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed("transaction-", 10, TransactionWorkloadTest.class, "allTransactionsEndAsTheyWereDecided"))
                .isEmpty();
    }

    @Test
    void participantsOfQuickTransactionsNoticeEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed(
                        "quick-", 2, TransactionWorkloadTest.class, "quickTransactionsOfSeataEndAsTheyWereDecided"))
                .isEmpty();
    }

    @Test
    void applicationsThatRepeatSagasNoticeEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed("repetition-", 5, TransactionWorkloadTest.class, "repeatedSagasTakeEffectOnce"))
                .isEmpty();
    }

    @Test
    void consumersOfMessagesNoticeEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed("messaging-", 10, MessagingWorkloadTest.class, "eachMessageIsConsumedAsItWasSent"))
                .isEmpty();
    }

    @Test
    void theModelOfConsulNoticesEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed("consul-", 6, ConsulWorkloadTest.class, "keysAndSessionsDoWhatTheModelSays"))
                .isEmpty();
    }

    @Test
    void theModelOfTheKubernetesApiNoticesEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed(
                        "kubernetes-api-",
                        6,
                        KubernetesApiWorkloadTest.class,
                        "writesListsAndWatchesDoWhatTheModelSays"))
                .isEmpty();
    }

    @Test
    void theCheckOfStacksNoticesEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed("stack-", 5, StacksWorkloadTest.class, "onlyHoldersWriteAndNoResourceIsForgotten"))
                .isEmpty();
    }

    @Test
    void theChecksOfTransactionsOverKeysNoticeEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed("keys-", 8, KeysRunTest.class, "transactionsHaveNoAnomaly"))
                .isEmpty();
    }

    @Test
    void theBookOfOrdersNoticesEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed("step-", 11, StepRunTest.class, "eachOrderHasExactlyOneEffectOfEachKind"))
                .isEmpty();
    }

    @Test
    void theLedgerOfAnOperatedGroupNoticesEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed("group-", 10, OperatedGroupTest.class, "eachMessageHasOneDeliveryAtATimeAndOneStep"))
                .isEmpty();
    }

    @Test
    void theBookOfOrdersNoticesEachBugOfAReplay() throws ReflectiveOperationException {
        assertThat(unnoticed("replay-", 1, StepRunTest.class, "noCommandOfAnOperatorDoublesAnEffect"))
                .isEmpty();
    }

    @Test
    void participantsNoticeEachBugOfWorkByHand() throws ReflectiveOperationException {
        assertThat(unnoticed(
                        "resolve-",
                        2,
                        TransactionWorkloadTest.class,
                        "anOperatorWhoRepeatsCommandsLeavesNoWorkHalfDone"))
                .isEmpty();
    }

    @Test
    void theModelOfRedisNoticesEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed("redis-", 6, RedisWorkloadTest.class, "locksAndCountersDoWhatTheModelSays"))
                .isEmpty();
    }

    @Test
    void nodesWithActorsNoticeEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed("actor-", 5, TasksWorkloadTest.class, "noActorLivesTwice"))
                .isEmpty();
    }

    @Test
    void processesWithReferencesNoticeEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed("reference-", 4, TasksWorkloadTest.class, "noObjectIsFreedEarlyOrLeftBehind"))
                .isEmpty();
    }

    @Test
    void theCheckOfPromotionsNoticesEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed("standby-", 1, StandbySimulationTest.class, "run")).isEmpty();
    }

    @Test
    void theChecksOfSelfHealingNoticeEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed("healing-", 5, HealingSimulationTest.class, "run")).isEmpty();
    }

    @Test
    void theChecksOfOldCopiesNoticeEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed("copy-", 7, OldCopySimulationTest.class, "run")).isEmpty();
    }

    @Test
    void theModelOfTeamsNoticesEachBug() throws ReflectiveOperationException {
        assertThat(unnoticed("team-", 10, TeamSimulationTest.class, "run")).isEmpty();
    }

    /// Only few seeds have the right fault at the right moment, so this test tries more of them.
    @Test
    @Tag("thorough")
    void theChecksOfSidesThatGoBackNoticeEachBug() throws ReflectiveOperationException {
        var mutants = MUTANTS.stream()
                .filter(mutant -> mutant.name().startsWith("sides-"))
                .toList();
        assertThat(mutants).hasSizeGreaterThanOrEqualTo(5);
        List<Long> seeds = LongStream.rangeClosed(1, 100).boxed().toList();
        assertThat(unnoticed(mutants, StandbySimulationTest.class, "runWithSideFaults", seeds))
                .isEmpty();
    }

    @Test
    void eachBugThatIsLeftToATestIsRunHere() {
        assertThat(PatchFile.of(Patch.Kind.MUTANT))
                .filteredOn(mutant -> !mutant.test().isEmpty())
                .isEqualTo(MUTANTS)
                .allMatch(mutant -> mutant.name()
                        .matches("(actor|reference|configuration|transaction|messaging"
                                + "|consul|copy|group|healing|keys|kubernetes|redis|repetition|replay|resolve"
                                + "|quick|sides|stack|standby|step|team)-.*"));
    }

    private static List<String> unnoticed(String prefix, int mutantsMin, Class<?> test, String method)
            throws ReflectiveOperationException {
        var mutants = MUTANTS.stream()
                .filter(mutant -> mutant.name().startsWith(prefix))
                .toList();
        assertThat(mutants).hasSizeGreaterThanOrEqualTo(mutantsMin);
        return unnoticed(IS_WHOLE ? mutants : List.of(mutants.getFirst()), test, method, SEEDS);
    }

    private static List<String> unnoticed(List<Patch> mutants, Class<?> test, String method, List<Long> seeds)
            throws ReflectiveOperationException {
        var unnoticed = new ArrayList<String>();
        for (Patch mutant : mutants) {
            var classes = SharedPatchCompiler.INSTANCE.runner(mutant).getClass().getClassLoader();
            if (!isNoticed(classes.loadClass(test.getName()), method, seeds)) {
                unnoticed.add(mutant.name());
            }
        }
        return unnoticed;
    }

    /// Runs a test whose classes have the bug.
    private static boolean isNoticed(Class<?> test, String name, List<Long> seeds) throws ReflectiveOperationException {
        var constructor = test.getDeclaredConstructor();
        constructor.setAccessible(true);
        var method = test.getDeclaredMethod(name, long.class);
        method.setAccessible(true);
        for (long seed : seeds) {
            try {
                method.invoke(constructor.newInstance(), seed);
            } catch (InvocationTargetException e) {
                System.out.println(name + " fails with seed " + seed + ": " + e.getCause());
                return true;
            }
        }
        return false;
    }
}
