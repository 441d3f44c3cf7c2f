package io.althing.feature.kubernetes.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.kubernetes.object.ObjectTags;
import io.althing.feature.kubernetes.state.ObjectOperation.Condition;
import io.althing.feature.kubernetes.state.ObjectOutcome.Refused;
import io.althing.node.StorageQuota;
import io.althing.node.WriteAdmission;
import io.althing.platform.CompetingTeams;
import io.althing.platform.state.RefusalException;
import io.althing.store.Store;
import io.althing.store.auth.Caller;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPools;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModules;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ObjectStateTest {
    private static final long TERM = 5;
    private static final Condition ABSENT = new Condition(0, 0, 0);

    private final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(ObjectState.MACHINE));
    private long index;
    private long timeMillis = 1_000;

    @AfterEach
    void check() {
        ObjectState.MACHINE.checkInvariants(keys());
        store.close();
    }

    private KeyspaceView keys() {
        store.publish();
        return store.keys(ObjectState.NUMBER);
    }

    private ModuleResponse apply(ObjectOperation operation) {
        return ((CommandResult.ModuleResult)
                        store.apply(TERM, ++index, timeMillis, List.of(ObjectState.MACHINE.command(operation)))
                                .getFirst())
                .response();
    }

    private static StoredKey key(String name) {
        return new StoredKey("", "nodes", "", name);
    }

    private ModuleResponse put(StoredKey key, Condition condition, long lifeMillis, String... claims) {
        return apply(new ObjectOperation.Put(
                key,
                condition,
                "",
                new ObjectContent(
                        "v1",
                        Bytes.utf8("{}"),
                        null,
                        false,
                        List.of(claims),
                        new ObjectLinks(key.path(), false, List.of(), List.of())),
                lifeMillis,
                null));
    }

    private static Condition after(ModuleResponse applied) {
        return new Condition(((ObjectOutcome.Applied) applied).revision(), 0, 0);
    }

    @Test
    void aControllerOfAnEarlierTermCannotWrite() {
        assertThat(put(key("a"), new Condition(0, 0, TERM - 1), 0)).isEqualTo(Refused.FENCED);
        long revision = after(put(key("a"), new Condition(0, 0, TERM), 0)).revision();
        assertThat(apply(new ObjectOperation.Remove(key("a"), new Condition(revision, 0, TERM - 1), "")))
                .isEqualTo(Refused.FENCED);
    }

    @Test
    void aControllerCreatesObjectsForAUserOnlyUpToTheUsersLimit() {
        Stream.of(
                        new AuthChange.AddUser("eve", ""),
                        new AuthChange.LimitUser("eve", UserLimits.of(UserLimit.STORED_BYTES, 10_000)),
                        new AuthChange.AddUser("root", ""),
                        new AuthChange.AddRole("root"),
                        new AuthChange.GrantRole("root", "root"),
                        new AuthChange.Enable(Bytes.utf8("key")))
                .forEach(change -> store.apply(TERM, ++index, timeMillis, List.of(change)));
        after(createAs("eve", "owner", ABSENT, null));

        var outcomes = IntStream.range(0, 100)
                .mapToObj(i -> createAs("root", "n" + i, new Condition(0, 0, TERM), key("owner")))
                .toList();

        assertThat(outcomes.getFirst()).isInstanceOf(ObjectOutcome.Applied.class);
        assertThat(outcomes.getLast()).isEqualTo(Refused.OWNER_AT_LIMIT);
    }

    private ModuleResponse createAs(String user, String name, Condition condition, @Nullable StoredKey owner) {
        var links = new ObjectLinks(name, false, List.of(), List.of());
        var content = new ObjectContent("v1", Bytes.utf8("x".repeat(1_000)), null, false, List.of(), links);
        var command = ObjectState.MACHINE.command(
                Caller.of(user), new ObjectOperation.Put(key(name), condition, user, content, 0, owner));
        return ((CommandResult.ModuleResult)
                        store.apply(TERM, ++index, timeMillis, List.of(command)).getFirst())
                .response();
    }

    @Test
    void aWriteThatWasComputedBeforeAChangeOfTheRulesOrWithoutItsNamespaceIsRefused() {
        assertThat(put(new StoredKey("", "pods", "absent", "p"), ABSENT, 0)).isEqualTo(Refused.OUTDATED);
        after(put(new StoredKey("apiextensions.k8s.io", "customresourcedefinitions", "", "d"), ABSENT, 0));
        assertThat(put(key("a"), ABSENT, 0)).isEqualTo(Refused.OUTDATED);
    }

    @Test
    void aClaimBelongsToOneObjectUntilThatReleasesIt() {
        Condition held = after(put(key("a"), after(put(key("a"), ABSENT, 0, "port/1")), 0, "port/1", "port/2"));
        assertThat(put(key("b"), ABSENT, 0, "port/2")).isEqualTo(Refused.OUTDATED);
        apply(new ObjectOperation.Remove(key("a"), held, ""));
        assertThat(put(key("b"), ABSENT, 0, "port/2")).isInstanceOf(ObjectOutcome.Applied.class);
    }

    @Test
    void anObjectExpiresItsLifeAfterItsLastChange() {
        Condition first = after(put(key("renewed"), ABSENT, 100));
        put(key("old"), ABSENT, 100);
        timeMillis += 50;
        put(key("renewed"), first, 100);
        timeMillis += 50;
        apply(new ObjectOperation.Expire());
        assertThat(ObjectTables.OBJECTS.all().keys(keys(), 5)).containsExactly(key("renewed"));
    }

    @Test
    void aListFromBeforeAForgottenDeletionExpires() {
        long first = after(put(key("kept"), ABSENT, 0)).revision();
        for (int i = 0; i <= ObjectState.DELETIONS_MAX; i++) {
            apply(new ObjectOperation.Remove(key("n" + i), after(put(key("n" + i), ABSENT, 0)), ""));
        }
        assertThat(ObjectTables.DELETIONS.all().count(keys())).isEqualTo(ObjectState.DELETIONS_MAX);
        var past = new PastObjects(keys(), -1);
        var nodes = new ObjectScope("", "nodes", "", null);
        assertThatThrownBy(() -> past.list(nodes, null, first + 1, 10, 1_000)).isInstanceOf(RefusalException.class);
        assertThat(past.list(nodes, null, first + 3, 10, 1_000).objects())
                .map(each -> each.key().name())
                .containsExactly("kept", "n1");
    }

    @Test
    void theDeletionsOfOneTeamDoNotDisplaceThoseOfAnother() {
        store.apply(
                TERM,
                ++index,
                timeMillis,
                CompetingTeams.commands().stream()
                        .filter(each -> !(each instanceof AuthChange.Enable))
                        .toList());
        var ofBank = new StoredKey("", "secrets", "bank", "kept");
        var ofShop = new StoredKey("", "secrets", "shop", "forgotten");
        for (StoredKey key : List.of(ofBank, ofShop)) {
            put(key.ofNamespace(), ABSENT, 0);
            apply(new ObjectOperation.Remove(key, after(put(key, ABSENT, 0)), ""));
        }
        for (int i = 0; i < ObjectState.DELETIONS_MAX; i++) {
            var key = new StoredKey("", "secrets", i < 7_000 ? "bank" : "shop", "n" + i);
            apply(new ObjectOperation.Remove(key, after(put(key, ABSENT, 0)), ""));
        }
        assertThat(ObjectTables.DELETIONS.contains(keys(), ofBank)).isTrue();
        assertThat(ObjectTables.DELETIONS.contains(keys(), ofShop)).isFalse();

        long forgotten = ObjectMark.FORGOTTEN.revision(keys());
        timeMillis += Duration.ofDays(8).toMillis();
        apply(new ObjectOperation.Remove(ofShop, after(put(ofShop, ABSENT, 0)), ""));
        assertThat(ObjectTables.DELETIONS.contains(keys(), ofBank)).isFalse();
        assertThat(ObjectMark.FORGOTTEN.revision(keys())).isGreaterThanOrEqualTo(forgotten);
    }

    /// Applies an operation if a member would propose it.
    private boolean isAdmitted(String user, ObjectOperation operation) {
        store.publish();
        var quota = new StorageQuota(0, Map.of("kubernetes", 400_000L));
        Command command = ObjectState.MACHINE.command(Caller.of(user), operation);
        if (new WriteAdmission(quota, new MemoryPools().get(HeapShare.LEASES), store, 1).refusal(command, _ -> {})
                != null) {
            return false;
        }
        var result = (CommandResult.ModuleResult)
                store.apply(TERM, ++index, timeMillis, List.of(command)).getFirst();
        assertThat(result.response()).isInstanceOf(ObjectOutcome.Applied.class);
        return true;
    }

    /// Root stands for the controllers.
    private Condition current(String user, StoredKey key) {
        var row = ObjectTables.OBJECTS.row(keys(), key);
        return new Condition(row == null ? 0 : row.modRevision(), 0, user.equals("root") ? TERM : 0);
    }

    private boolean writes(String user, StoredKey key, @Nullable StoredKey owner, boolean isDeleting) {
        var links = new ObjectLinks(key.path(), isDeleting, List.of(), List.of());
        var content = new ObjectContent("v1", Bytes.utf8("x".repeat(10_000)), null, isDeleting, List.of(), links);
        return isAdmitted(user, new ObjectOperation.Put(key, current(user, key), user, content, 0, owner));
    }

    private boolean removes(String user, StoredKey key) {
        return isAdmitted(user, new ObjectOperation.Remove(key, current(user, key), user));
    }

    private static StoredKey job(String team) {
        return new StoredKey("batch", "jobs", team, "job");
    }

    private static StoredKey pod(String team) {
        return new StoredKey("", "pods", team, "pod");
    }

    private void addTeamsWithJobs() {
        store.apply(TERM, ++index, timeMillis, List.of(new AuthChange.AddUser("node-a", "")));
        store.apply(TERM, ++index, timeMillis, CompetingTeams.commands());
        for (String team : List.of("shop", "bank")) {
            var limit = new AuthChange.LimitRole(team + ":team", UserLimits.of(UserLimit.STORED_BYTES, 100_000));
            store.apply(TERM, ++index, timeMillis, List.of(limit.onBehalfOf(Caller.of("root"))));
            writes("root", job(team).ofNamespace(), null, false);
            writes(team + "-job", job(team), null, false);
        }
    }

    @Test
    void controllersCreateNothingForATeamWithTooMuchHistory() {
        addTeamsWithJobs();
        int pods = 0;
        for (; pods < 40 && writes("root", pod("shop"), job("shop"), false); pods++) {
            assertThat(removes("root", pod("shop"))).isTrue();
        }
        assertThat(pods).as("a quarter of the quota plus the limit").isEqualTo(20);
        assertThat(writes("root", pod("bank"), job("bank"), false)).isTrue();
    }

    @Test
    void theStatusOfAPodCountsForItsTeamAndNotForItsNode() {
        addTeamsWithJobs();
        List.of("shop", "bank").forEach(team -> writes("root", pod(team), job(team), false));
        assertThat(IntStream.range(0, 40)
                        .filter(_ -> writes("node-a", pod("shop"), null, false))
                        .count())
                .isEqualTo(23);
        assertThat(writes("node-a", pod("bank"), null, false)).isTrue();
        assertThat(writes("root", pod("shop"), null, true)).isTrue();
        assertThat(writes("node-a", pod("shop"), null, true))
                .as("the last status")
                .isTrue();
    }

    @Test
    void aTeamCanDeleteAnObjectHoweverMuchHistoryItHas() {
        addTeamsWithJobs();
        for (int i = 0; i < 40; i++) {
            assertThat(updatesPodOnNode("owner")).isTrue();
        }
        assertThat(writes("shop-job", job("shop"), null, true)).isTrue();
        assertThat(writes("shop-job", job("shop"), null, true))
                .as("it is marked already")
                .isFalse();
        assertThat(removes("shop-job", job("shop"))).isTrue();
    }

    private boolean updatesPodOnNode(String owner) {
        var links = new ObjectLinks(
                "uid", false, List.of(new ObjectLinks.Owner(owner, false)), List.of(ObjectTags.node("a")));
        var content = new ObjectContent("v1", Bytes.utf8("x".repeat(10_000)), null, false, List.of(), links);
        return isAdmitted(
                "root", new ObjectOperation.Put(pod("shop"), current("root", pod("shop")), "root", content, 0, null));
    }

    @Test
    void theUpdatesOfControllersEndAfterAQuarterOfTheLimitMore() {
        addTeamsWithJobs();
        updatesPodOnNode("owner");
        assertThat(IntStream.range(0, 40)
                        .filter(_ -> writes("root", job("shop"), null, false))
                        .count())
                .isEqualTo(23);
        assertThat(writes("root", job("bank"), null, false)).isTrue();
        assertThat(updatesPodOnNode("owner")).as("its node has failed").isTrue();
        assertThat(updatesPodOnNode("another")).as("an adoption").isFalse();
    }

    private static StoredKey event(String team, int number) {
        return new StoredKey("", "events", team, "e" + number);
    }

    @Test
    void eventsCountForTheHistoryOfTheirTeam() {
        addTeamsWithJobs();
        assertThat(IntStream.range(0, 40).allMatch(_ -> writes("root", event("shop", 0), null, false)))
                .isFalse();
        assertThat(writes("root", event("shop", 1), null, false)).isFalse();
        assertThat(writes("root", event("bank", 0), null, false)).isTrue();
    }

    @Test
    void theEventsOfATeamCannotFillTheQuota() {
        addTeamsWithJobs();
        assertThatThrownBy(() -> IntStream.range(0, 130).forEach(i -> writes("root", event("shop", i), null, false)))
                .hasMessageContaining("OWNER_AT_LIMIT");
        assertThat(writes("root", event("bank", 0), null, false)).isTrue();
    }
}
