package io.althing.lab.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.lab.scenario.LabCatalog;
import io.althing.lab.stage.Stage;
import io.althing.lab.stage.StageModel;
import io.althing.lab.stage.StageMove;
import io.althing.lab.stage.StageRecording;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs each model under random schedules of the faults that it claims to survive, and of those that it does not.
@Tag("extended")
class RandomFaultsTest {
    private static final int SEEDS = 20 * Integer.getInteger("althing.effort", 1);
    private static final int SEARCHED_SEEDS = 2_000;
    private static final int CALM_MILLIS = 11_000;
    private static final int LAST_REQUEST_MILLIS = 16_000;
    private static final Set<String> TEXTS = LabCatalog.load().texts().keySet();

    /// Faults and requests at random, then a calm time, then one more write.
    ///
    /// @param faults words of actions; `crash:1` for one node only
    private static List<StageMove> schedule(StageModel.Layout layout, String faults, long seed) {
        var random = new SplittableRandom(seed);
        Function<List<Integer>, Integer> any = list -> list.get(random.nextInt(list.size()));
        List<String> script = new ArrayList<>();
        String[] kinds = faults.split(" ");
        for (int count = random.nextInt(3, 14); count > 0; count--) {
            String[] kind = kinds[random.nextInt(kinds.length)].split(":");
            int at = random.nextInt(CALM_MILLIS - 3_000);
            int end = Math.min(CALM_MILLIS, at + random.nextInt(50, random.nextBoolean() ? 500 : 7_000));
            int node = kind.length > 1 ? Integer.parseInt(kind[1]) : any.apply(layout.nodes());
            String others = layout.nodes().stream()
                    .filter(_ -> random.nextInt(4) > 0)
                    .map(each -> "," + each)
                    .collect(Collectors.joining("", "" + node, ""));
            String target =
                    kind[0].matches("cut|slow") ? node + (random.nextInt(4) > 0 ? " " : ">") + others : "" + node;
            script.add(at + " " + kind[0] + " " + target);
            Optional.ofNullable(Map.of("crash", "start", "pause", "resume", "cut", "join", "slow", "fast")
                            .get(kind[0]))
                    .ifPresent(repair -> script.add(end + " " + repair + " " + target));
            // Requests close to a fault find more than those at any time.
            script.add(Math.max(0, (random.nextBoolean() ? at : end) + random.nextInt(-200, 200)) + " write "
                    + any.apply(layout.writers()));
            if (!layout.readers().isEmpty()) {
                script.add(random.nextInt(CALM_MILLIS) + " read " + any.apply(layout.readers()));
            }
        }
        script.add(LAST_REQUEST_MILLIS + " write " + layout.writers().getFirst());
        return script.stream().flatMap(line -> StageMove.parse(line).stream()).toList();
    }

    private static StageRecording run(String model, String faults, long seed) {
        return Stage.play(
                ModelKind.create(model), seed, schedule(ModelKind.create(model).layout(), faults, seed));
    }

    private static List<String> violations(StageRecording run) {
        return run.notes().stream()
                .filter(StageRecording.Note::isViolation)
                .map(note -> note.text().replace("violation.", ""))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        raft              | crash pause cut slow jump |
        paxos             | crash pause cut slow jump |
        multi-paxos       | crash pause cut slow jump |
        zab               | crash pause cut slow jump |
        quorum            | crash pause cut slow      | read-goes-back
        quorum,n:5,r:2,w:4| crash pause cut slow      | read-goes-back
        redlock           | crash cut                 |
        redis-replica     | pause:3 crash:2 crash:3   |
        fenced-lock       | crash pause cut slow jump |
        two-phase         | crash pause cut slow jump |
        three-phase       | crash:1                   |
        replicated-commit | crash pause cut slow jump |
        """)
    void theInvariantsHoldAndTheModelRecovers(String model, String faults, String notPromised) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            StageRecording run = run(model, faults, seed);
            assertThat(violations(run)).as("seed %d", seed).allMatch(each -> each.equals(notPromised));
            assertThat(run.notes())
                    .as("seed %d", seed)
                    .anyMatch(note ->
                            note.at() >= LAST_REQUEST_MILLIS && note.text().matches("request.done|lock.held.*"));
            assertThat(run.notes()).allMatch(note -> TEXTS.contains(note.text()));
            assertThat(run.views())
                    .allMatch(look -> TEXTS.contains("role." + look.view().role()));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        paxos,accept-without-promise:1       | pause slow  | agreement
        paxos,keep-own-value:1               | crash cut   | agreement
        paxos,forget-at-restart:1            | crash cut   | agreement
        multi-paxos,accept-without-promise:1 | pause cut   | agreement
        zab,old-epoch-not-fenced:1           | pause cut   | agreement
        quorum,r:1                           | crash cut   | stale-read
        quorum,w:1                           | crash cut   | stale-read
        quorum                               | jump        | stale-read
        redis-replica                        | crash cut   | two-holders
        redlock,restart-without-delay:1      | crash cut   | two-holders
        redlock                              | jump cut    | two-holders
        redlock                              | pause       | lost-update
        fenced-lock,no-fencing-token:1       | pause       | lost-update
        three-phase                          | cut         | atomicity
        """)
    void anInvariantFindsEachWrongVariantAndEachBrokenAssumption(String model, String faults, String invariant) {
        assertThat(IntStream.rangeClosed(1, SEARCHED_SEEDS)
                        .anyMatch(seed -> violations(run(model, faults, seed)).contains(invariant)))
                .isTrue();
    }

    @Test
    void cutAndSlowLinksMakeNoAgentFail() {
        var moves = schedule(ModelKind.create("gossip").layout(), "cut slow", 1).stream()
                .filter(move -> move.action() != StageMove.Action.WRITE)
                .toList();
        assertThat(Stage.play(ModelKind.create("gossip"), 1, moves).notes()).isEmpty();
    }

    @Test
    void aMoveChangesNothingBeforeItsTime() {
        List<StageMove> moves = schedule(ModelKind.create("zab").layout(), "crash cut", 1);
        List<StageMove> more = Stream.concat(moves.stream(), StageMove.parse("9000 crash 1,2").stream())
                .toList();
        List<StageRecording.Flight> before =
                Stage.play(ModelKind.create("zab"), 1, moves).messages();
        List<StageRecording.Flight> after =
                Stage.play(ModelKind.create("zab"), 1, more).messages();
        assertThat(after)
                .isNotEqualTo(before)
                .startsWith(before.stream().filter(each -> each.sent() < 9_000).toArray(StageRecording.Flight[]::new));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "none | unknown model",
                "zab,n:1 | no option",
                "quorum,n:6 | no option",
                "quorum,n:1 | greater than N"
            })
    void aWrongChoiceIsRefused(String choice, String text) {
        assertThatThrownBy(() -> ModelKind.create(choice)).hasMessageContaining(text);
    }
}
