package io.althing.access;

import static io.althing.access.ComparedText.excerpt;
import static io.althing.access.TeamRun.Activity.BANK;
import static io.althing.access.TeamRun.Activity.BANK_MIXES;
import static io.althing.access.TeamRun.Activity.EXCEED;
import static io.althing.access.TeamRun.Activity.FLOOD;
import static io.althing.access.TeamRun.Activity.NEAR_NAMES;
import static io.althing.access.TeamRun.Activity.SHOP;
import static io.althing.access.TeamRun.Activity.SWAPPED;
import static io.althing.access.TeamRun.Activity.WITHOUT_BANK;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.keys.state.KeysModule;
import io.althing.feature.keys.state.KeysPermissions;
import io.althing.feature.keys.state.ShardVersions;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.AuthChange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Searches for a way in which one team can affect or observe another. The teams `bank` and `shop`
/// run the same script, each alone and then both on one cluster. Three properties must hold:
///
/// - `bank` gets the same responses with and without `shop`.
/// - `shop` gets the same responses whether or not the team `bank` exists.
/// - The export, deletion and restore of `shop` leave the rows of `bank` equal.
///
/// Root and a user without a team can take the place of `bank`: see [Victim]. The names that `shop`
/// tries include [NearNames]. A [WaitingTeam] checks that the victim wakes no blocking call, and a
/// [ReadingTeam] that it changes no byte of a read.
///
/// The long script is `access-matrix.txt`, which has every route. The short one is
/// `team-names.txt`.
@Timeout(1_800)
class NonInterferenceTest {
    /// Root has granted `shards/transactions`, with which a team can confirm a transaction whose id
    /// and deadline it knows. The test reveals both.
    private static final Pattern COMMIT_ACROSS_CLUSTERS = Pattern.compile("Shards/Finish .*_session.*");

    private final Set<String> faults = new LinkedHashSet<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private @TempDir Path folder;

    @AfterEach
    void reportAllFaults() {
        threads.close();
        faults.forEach(System.out::println);
        assertThat(faults.size()).as(String.join("\n", faults)).isZero();
    }

    @Test
    @Tag("extended")
    void derivedNamesAndChosenIdsHaveOneOwner() throws IOException {
        search(TeamRequest.read("team-names.txt"), Victim.TEAM, SHOP);
    }

    @Test
    @Tag("extended")
    void aTeamFindsNoNameOrIdOfRoot() throws IOException {
        search(TeamRequest.read("team-names.txt"), Victim.ROOT, SHOP);
    }

    @Test
    @Tag("extended")
    void noBlockingCallOfATeamNoticesAnotherTeam() throws Exception {
        noBlockingCallOfATeamNoticesTheVictim(Victim.TEAM);
    }

    @ParameterizedTest
    @EnumSource(names = {"USER_WITHOUT_TEAM", "ROOT"})
    @Tag("thorough")
    void noBlockingCallOfATeamNoticesTheVictim(Victim victim) throws Exception {
        faults.addAll(TeamRun.ofWaitingTeam(TeamRequest.read("team-waits.txt"), folder, victim).faults);
    }

    @ParameterizedTest
    @EnumSource(names = {"TEAM", "USER_WITHOUT_TEAM", "ROOT"})
    @Tag("thorough")
    void theVictimChangesNoByteOfARead(Victim victim) throws IOException {
        faults.addAll(TeamRun.ofReadingTeam(scriptFor(victim, allRoutes()), folder, victim).faults);
    }

    @ParameterizedTest
    @EnumSource(names = {"TEAM", "USER_WITHOUT_TEAM", "ROOT"})
    @Tag("thorough")
    void noNearNameReachesADerivedNameOrChosenId(Victim victim) throws IOException {
        search(TeamRequest.read("team-names.txt"), victim, NEAR_NAMES);
    }

    @Test
    @Tag("thorough")
    void noRouteLetsATeamAffectOrObserveRoot() throws IOException {
        search(allRoutes(), Victim.ROOT, SHOP);
    }

    @Test
    @Tag("thorough")
    void noRouteLetsATeamAffectOrObserveAUserWithoutATeam() throws IOException {
        search(allRoutes(), Victim.USER_WITHOUT_TEAM, SHOP);
    }

    @ParameterizedTest
    @EnumSource(names = {"ROOT_UNDER_SESSION", "ROOT_UNDER_AGENT"})
    @Tag("thorough")
    void thePermissionsThatAllTeamsHaveReachNoKeysOfRoot(Victim victim) throws IOException {
        var ofKeys = Pattern.compile("(KV|Lease|Watch)/|Counters/(Change|Get)");
        search(
                allRoutes().stream()
                        .filter(line -> ofKeys.matcher(line.template()).lookingAt())
                        .toList(),
                victim,
                SHOP);
    }

    @Test
    @Tag("thorough")
    void noRouteLetsOneTeamAffectOrObserveAnother() throws IOException {
        search(allRoutes(), Victim.TEAM, NEAR_NAMES);
    }

    @Test
    @Tag("thorough")
    void teamsThatBothUseTheNamesOfTheOtherStayApart() throws IOException {
        List<TeamRequest> script = TeamRequest.read("team-names.txt");
        var bank = start(script, BANK, BANK_MIXES);
        var shop = start(script, SHOP, SWAPPED);
        var both = start(script, BANK, BANK_MIXES, SHOP, SWAPPED);
        compare("bank", bank.join(), both.join());
        compare("shop", shop.join(), both.join());
    }

    @Test
    @Tag("thorough")
    void aTeamAtItsLimitsChangesNoResponseToAnother() throws IOException {
        var alone = start(allRoutes(), BANK);
        TeamRun flooded = start(allRoutes(), BANK, FLOOD).join();

        compare("bank", alone.join(), flooded);
        assertThat(flooded.limitsReached).isGreaterThan(50);
    }

    @Test
    @Tag("thorough")
    void aTeamThatExceedsItsOwnLimitsChangesNoResponseToAnother() throws IOException {
        var alone = start(allRoutes(), BANK);
        var exceeded = start(allRoutes(), BANK, EXCEED);
        compare("bank", alone.join(), exceeded.join());
    }

    @ParameterizedTest
    @MethodSource("io.althing.access.LimitRound#selected")
    @Tag("thorough")
    void aTeamThatFillsEachLimitChangesNoResponseToAnother(LimitRound round) throws IOException {
        TeamRun alone = TeamRun.of(allRoutes(), folder, round, false);
        alone.faults.forEach(fault -> faults.add("without shop: " + fault));
        compare("bank", alone, TeamRun.of(allRoutes(), folder, round, true));
    }

    /// A commit in a further cluster gets a timestamp above all that this cluster has accepted. New
    /// snapshots would miss that commit if a team could move the timestamps ahead of the time.
    @Test
    @Tag("extended")
    void aForgedTimestampDoesNotMoveTheClockOfShardedKeysAhead() throws Exception {
        try (var cluster = new SecuredCluster();
                var grpc = new GrpcWire(cluster, cluster.clientPort())) {
            var all = RangePermission.writing(List.of(KeysPermissions.PROTOCOL));
            cluster.change(new AuthChange.PutTeam("other", true, all, all, List.of()));
            cluster.change(new AuthChange.GrantRole("other", "other:writer"));
            var clock = cluster.members.member(0).clusterClock();
            for (long aheadMillis : List.of(0L, 1_000L)) {
                long forged = (clock.millis() + aheadMillis) << 16;
                grpc.send(
                        "Shards/Finish {transaction:{id:1,deadline_millis:1},timestamp:" + forged + "}",
                        Client.OTHER_TEAM);

                assertThat(ShardVersions.clock(cluster.store().keys(KeysModule.MACHINE.number()))
                                .timestamp())
                        .isEqualTo(forged)
                        .isLessThan(clock.millis() << 16);
            }
        }
    }

    /// Returns the requests of the matrix, with a restore of `shop` after every 200, because
    /// later requests delete much of the data. `-Dalthing.protocols=REGEX` selects some protocols.
    private static List<TeamRequest> allRoutes() throws IOException {
        List<TeamRequest> script = TeamRequest.read("access-matrix.txt");
        var selected = Pattern.compile(System.getProperty("althing.protocols", ".*"));
        script.removeIf(line -> !selected.matcher(line.protocol()).matches());
        for (int i = script.size(); i > 0; i -= 200) {
            script.add(i, new TeamRequest("restore", "shop", "", null, null, null));
        }
        return script;
    }

    /// Root would succeed with the requests that administer or delete all data, so it sends none.
    private static List<TeamRequest> scriptFor(Victim victim, List<TeamRequest> lines) throws IOException {
        var notForTeams = notForTeams();
        return lines.stream()
                .filter(line -> !victim.isRoot()
                        || !notForTeams.matcher(line.template()).lookingAt())
                .toList();
    }

    /// @param mixes `NEAR_NAMES`, or `SHOP` for only the usual mixes
    private void search(List<TeamRequest> lines, Victim victim, TeamRun.Activity mixes) throws IOException {
        List<TeamRequest> script = scriptFor(victim, lines);
        var bank = start(script, victim, BANK);
        var shop = start(script, victim, SHOP, mixes, WITHOUT_BANK);
        var both = start(script, victim, BANK, SHOP, mixes);
        if (victim == Victim.TEAM) {
            checkThatScriptWorks(bank.join());
        }
        compare("bank", bank.join(), both.join());
        compare("shop", shop.join(), both.join());
    }

    private CompletableFuture<TeamRun> start(List<TeamRequest> script, TeamRun.Activity... activities) {
        return start(script, Victim.TEAM, activities);
    }

    /// Runs go on at the same time, because each mostly waits for a response.
    private CompletableFuture<TeamRun> start(List<TeamRequest> script, Victim victim, TeamRun.Activity... activities) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return TeamRun.of(script, folder, victim, Set.copyOf(List.of(activities)));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                threads);
    }

    private static Pattern notForTeams() throws IOException {
        return Pattern.compile(String.join("|", AccessMatrixTest.lines("not-for-teams.txt")));
    }

    /// A request that is refused in all runs proves little, so each one must be listed.
    private void checkThatScriptWorks(TeamRun alone) throws IOException {
        var listed = notForTeams();
        alone.replies.forEach((sent, reply) -> {
            String expected = sent.line().expected();
            boolean works = expected == null ? reply.isOk() : reply.text().contains(expected);
            if (!works && !listed.matcher(sent.request()).lookingAt()) {
                String body = reply.text().replaceFirst("^\\{.*\n", "");
                faults.add("bank fails alone: " + sent.request() + "\n    " + excerpt(body, 0));
            }
        });
    }

    /// Reports the first different response to a team for each line of the script.
    private void compare(String team, TeamRun alone, TeamRun both) {
        faults.addAll(both.faults);
        Set<TeamRequest> reported = new HashSet<>();
        alone.replies.forEach((sent, reply) -> {
            boolean isShop = team.equals("shop");
            boolean isRefusedCommit =
                    COMMIT_ACROSS_CLUSTERS.matcher(sent.request()).matches()
                            && !both.replies.get(sent).isOk();
            boolean isListOfRoot =
                    sent.client() == Client.VICTIM && sent.line().kind().equals("lists");
            if (sent.client().isOfShop() == isShop
                    && !isRefusedCommit
                    && !isListOfRoot
                    && !reply.equals(both.replies.get(sent))) {
                String expected = ComparedText.of(sent, reply);
                String actual = ComparedText.of(sent, both.replies.get(sent));
                int at = Arrays.mismatch(expected.toCharArray(), actual.toCharArray());
                if (at >= 0 && reported.add(sent.line())) {
                    faults.add("%s at %s: %s\n    alone: %s\n    both:  %s"
                            .formatted(
                                    sent.client(),
                                    sent.place(),
                                    sent.request(),
                                    excerpt(expected, at),
                                    excerpt(actual, at)));
                }
            }
        });
    }
}
