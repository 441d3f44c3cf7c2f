package io.althing.lab.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.lab.model.ModelKind;
import io.althing.lab.stage.Stage;
import io.althing.lab.stage.StageMove;
import io.althing.lab.stage.StageRecording;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs each scenario, and checks what its answer claims.
@Tag("extended")
class ScenariosTest {
    private static final LabCatalog CATALOG = LabCatalog.load();
    private static final int END = Stage.MILLIS;

    private record Run(StageRecording recording) {
        /// Returns the notes with a text as `NODE VALUE…`.
        List<String> notes(String text) {
            return with(text)
                    .map(note -> (note.node() + " " + String.join(" ", note.values())).strip())
                    .toList();
        }

        List<Integer> times(String text) {
            return with(text).map(StageRecording.Note::at).toList();
        }

        private Stream<StageRecording.Note> with(String text) {
            return recording.notes().stream().filter(note -> note.text().equals(text));
        }

        /// Returns the answered requests as `NAME=RESULT`.
        List<String> results() {
            return with("request.done")
                    .map(note -> note.values().get(0) + "=" + note.values().get(1))
                    .toList();
        }

        int rounds(int from, int until) {
            Function<Integer, Integer> at = time -> recording.tallies().stream()
                    .filter(each -> each.at() <= time)
                    .toList()
                    .getLast()
                    .rounds();
            return at.apply(until) - at.apply(from);
        }

        StageRecording.Look look(int node, int at) {
            return recording.views().stream()
                    .filter(each -> each.node() == node && each.at() <= at)
                    .toList()
                    .getLast();
        }

        String state(int node, int at) {
            return look(node, at).view().state();
        }

        List<String> log(int node, int at) {
            return look(node, at).view().log();
        }

        Run breaks(String... invariants) {
            assertThat(recording.notes().stream()
                            .filter(StageRecording.Note::isViolation)
                            .map(note -> note.text().replace("violation.", ""))
                            .distinct())
                    .containsExactly(invariants);
            return this;
        }

        Run holds() {
            return breaks();
        }

        void answers(String... results) {
            assertThat(results()).containsExactly(results);
        }
    }

    static Stream<String> names() {
        return CATALOG.scenarios().stream().map(LabScenario::name);
    }

    @ParameterizedTest
    @MethodSource("names")
    void theRunShowsTheAnswer(String name) {
        LabScenario scenario = CATALOG.scenarios().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
        List<Run> runs = scenario.models().stream()
                .map(model -> new Run(Stage.play(ModelKind.create(model), scenario.seed(), scenario.moves())))
                .toList();
        runs.forEach(run -> assertThat(run.recording.notes())
                .allMatch(note -> CATALOG.texts().containsKey(note.text())
                        && !note.text().matches("stage.limit|request.unsupported")));
        switch (scenario.group()) {
            case "paxos", "logs" -> checkConsensus(name, runs.getFirst(), runs.getLast());
            case "quorums" -> checkQuorums(name, runs.getFirst(), runs.getLast());
            case "locks" -> checkLocks(name, runs.getFirst(), runs.getLast());
            case "commit" -> checkCommit(name, runs.getFirst(), runs.getLast());
            default -> checkGossip(name, runs.getFirst().holds());
        }
    }

    private static void checkConsensus(String name, Run left, Run right) {
        left.holds();
        switch (name) {
            case "paxos-value", "paxos-disk" -> {
                left.answers("v1=v1", "v2=v1");
                right.breaks("agreement").answers("v1=v1", "v2=v2");
            }
            case "paxos-higher-number" -> {
                assertThat(List.of(2, 3, 4, 5))
                        .allMatch(node -> left.state(node, 1_999).startsWith("promised 1.1"));
                left.answers("v2=v2");
            }
            case "paxos-promise" -> {
                left.answers("v2=v2", "v1=v2");
                assertThat(left.notes("paxos.rejects")).hasSize(5);
                right.breaks("agreement");
            }
            case "multi-paxos-rounds" ->
                assertThat(List.of(left, right.holds())).allSatisfy(run -> {
                    run.answers("v1=OK", "v2=OK", "v3=OK");
                    assertThat(run.rounds(1_400, END)).isEqualTo(3);
                });
            case "multi-paxos-leader" -> {
                assertThat(left.notes("paxos.leads").getLast()).matches("5 .* 2");
                assertThat(right.holds().notes("raft.leads")).hasSize(2).noneMatch(note -> note.startsWith("5"));
                List.of(left, right).forEach(run -> run.answers("v1=OK", "v2=OK", "r3=v2"));
            }
            case "zab-phases" -> {
                assertThat(left.log(1, 7_999)).containsExactly("1:1 v1", "1:2 v2?");
                assertThat(left.log(1, END)).containsExactly("1:1 v1", "2:1 v3");
                assertThat(right.log(1, 7_999)).contains("v2?");
                assertThat(right.holds().log(1, END)).containsExactly("–", "v1", "–", "v3");
                List.of(left, right).forEach(run -> run.answers("v1=OK", "v3=OK"));
            }
            case "zab-epoch" -> {
                assertThat(left.notes("zab.fenced")).hasSize(4);
                left.answers("v1=OK");
                right.breaks("agreement").answers("v1=OK", "v2=OK");
            }
            default -> throw new AssertionError("no check for " + name);
        }
    }

    private static void checkQuorums(String name, Run left, Run right) {
        switch (name) {
            case "quorum-overlap" -> {
                left.holds().answers("v1=OK", "r2=v1");
                right.breaks("stale-read").answers("v1=OK", "r2=∅");
            }
            case "quorum-repair" -> {
                assertThat(left.log(3, 2_499)).containsExactly("∅");
                assertThat(left.holds().log(3, END)).containsExactly("v1@500");
                assertThat(right.holds().log(3, END)).containsExactly("∅");
            }
            case "quorum-goes-back" -> {
                left.breaks("read-goes-back").answers("r2=v1", "r3=∅");
                right.holds().answers("r2=∅", "r3=∅");
            }
            case "quorum-clock" -> {
                left.breaks("stale-read").answers("v1=OK", "v2=OK", "r3=v1");
                right.holds().answers("v1=OK", "v2=OK", "r3=v2");
            }
            case "cp-and-ap" -> {
                left.holds().answers("v2=OK", "r4=v2");
                assertThat(right.breaks("stale-read").results()).startsWith("v1=OK", "v2=OK", "r3=v1");
                assertThat(right.log(1, END)).containsExactly("v2@4500");
            }
            default -> throw new AssertionError("no check for " + name);
        }
    }

    private static void checkLocks(String name, Run left, Run right) {
        Run safe = name.equals("redlock-restart") ? left : right;
        Run unsafe = name.equals("redlock-restart") ? right : left;
        assertThat(unsafe.state(8, END)).isEqualTo("counter 1");
        assertThat(unsafe.results()).containsExactlyInAnyOrder("v1=OK", "v2=OK");
        switch (name) {
            case "redis-failover", "redlock-restart", "redlock-clock" -> {
                unsafe.breaks("two-holders", "lost-update");
                assertThat(safe.holds().state(8, END)).startsWith("counter 2");
            }
            case "redlock-pause" -> {
                unsafe.breaks("lost-update");
                safe.holds().answers("v2=OK", "v1=REFUSED");
            }
            default -> throw new AssertionError("no check for " + name);
        }
    }

    private static void checkCommit(String name, Run left, Run right) {
        switch (name) {
            case "two-phase-crash" ->
                assertThat(left.holds().times("commit.aborted")).hasSize(2).allMatch(at -> at > 12_000);
            case "three-phase-crash" -> {
                assertThat(left.holds().times("commit.aborted")).hasSize(2).allMatch(at -> at > 12_000);
                assertThat(right.holds().notes("commit.aborted")).containsExactly("4 v1 2000", "5 v1 2000");
                List<StageMove> calm = StageMove.parse("1000 write 1");
                assertThat(Stream.of("two-phase", "three-phase")
                                .map(model -> Stage.play(ModelKind.create(model), 1, calm)
                                        .tallies()
                                        .getLast()
                                        .rounds()))
                        .containsExactly(2, 3);
            }
            case "three-phase-delay" -> {
                assertThat(left.holds().times("commit.committed")).hasSize(2);
                assertThat(right.breaks("atomicity").log(4, 3_100)).containsExactly("v1 committed");
                assertThat(right.log(5, 3_100)).containsExactly("v1 aborted");
            }
            case "replicated-crash" -> {
                assertThat(left.holds().times("commit.committed")).hasSize(2).allMatch(at -> at > 12_000);
                int elected = right.times("raft.leads").get(1);
                assertThat(right.holds().times("commit.committed"))
                        .hasSize(2)
                        .allMatch(at -> at > elected && at < elected + 500);
            }
            case "replicated-partition" -> {
                left.breaks("atomicity");
                assertThat(right.holds().times("commit.committed")).hasSize(2).allMatch(at -> at < 10_000);
            }
            default -> throw new AssertionError("no check for " + name);
        }
    }

    private static void checkGossip(String name, Run run) {
        String last = run.recording.grids().getLast().cells();
        assertThat(last).hasSize(1_000);
        switch (name) {
            case "gossip-news" -> {
                assertThat(last).matches("l+");
                assertThat(run.recording.grids().getLast().at()).isLessThan(1_500);
            }
            case "gossip-crash" -> {
                int suspected = run.times("gossip.suspect").getFirst();
                assertThat(run.times("gossip.suspect").getLast()).isLessThan(suspected + 1_000);
                assertThat(run.times("gossip.failed").getFirst()).isEqualTo(suspected + 12_000);
                assertThat(last).matches("af+");
            }
            case "gossip-pause" -> {
                assertThat(run.times("gossip.suspect")).hasSize(3);
                assertThat(run.times("gossip.failed")).isEmpty();
                assertThat(run.state(1, END)).startsWith("incarnation 1");
                assertThat(last).matches("a+");
            }
            default -> throw new AssertionError("no check for " + name);
        }
    }

    @Test
    void eachScenarioHasThreeToFiveSentencesAndItsQuestionInTheDocs() throws IOException {
        String english = Files.readString(Path.of("../../docs/understand/lab.md"));
        String chinese = Files.readString(Path.of("../../docs/understand/lab.zh.md"));
        for (LabScenario scenario : CATALOG.scenarios()) {
            String link = "](http://127.0.0.1:2379/ui/#/lab?scenario=" + scenario.name() + ")";
            assertThat(english).contains("[" + scenario.en().question() + link);
            assertThat(chinese).contains("[" + scenario.zh().question() + link);
            assertThat(scenario.en().text().split("\\. ")).as(scenario.name()).hasSizeBetween(3, 5);
            assertThat(scenario.zh().text().split("。")).as(scenario.name()).hasSizeBetween(3, 5);
        }
    }

    /// The page makes a button of each time.
    @Test
    void eachScenarioNamesTheSameTimesInBothLanguages() {
        Pattern time = Pattern.compile("([\\d.]+) (s\\b|秒)");
        Function<String, List<String>> timesOf =
                text -> time.matcher(text).results().map(each -> each.group(1)).toList();
        assertThat(CATALOG.scenarios())
                .allSatisfy(scenario -> assertThat(timesOf.apply(scenario.en().watch()))
                        .isNotEmpty()
                        .isEqualTo(timesOf.apply(scenario.zh().watch())));
    }

    @Test
    void eachModelHasItsTextsAndAScenario() {
        assertThat(CATALOG.texts().values()).allSatisfy(text -> assertThat(text).containsOnlyKeys("en", "zh"));
        CATALOG.models().forEach((model, options) -> {
            assertThat(CATALOG.texts())
                    .containsKeys(
                            "model." + model,
                            "legend." + model,
                            "tool." + ModelKind.create(model).layout().write());
            assertThat(options).allMatch(option -> CATALOG.texts().containsKey("option." + option.name()));
            assertThat(CATALOG.scenarios())
                    .anyMatch(scenario -> scenario.models().contains(model));
        });
    }
}
