package io.althing.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.account.PendingAccounts;
import io.althing.store.auth.AccessToken;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.Team;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.MembershipChange;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.index.StoreOptions;
import io.althing.store.module.StateMachineModules;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What the administrators of a team may change, and what is charged to a team.
class TeamsTest {

    private static final Team SHOP = new Team("shop");
    private static final RequestOrigin ORIGIN = new RequestOrigin(1, 1, "");

    private final MemoryDirectory home = new MemoryDirectory();
    private Store store = Store.open(home.open(), StateMachineModules.NONE, StoreOptions.TINY);
    private long index;

    @BeforeEach
    void addTwoTeams() {
        done("", new AuthChange.AddUser("root", "hash"), new AuthChange.GrantRole("root", "root"));
        done("", new AuthChange.Enable(Bytes.utf8("key")));
        for (String team : List.of("shop", "bank")) {
            List<RangePermission> all = List.of(permission(team + "/"));
            done("root", new AuthChange.PutTeam(team, true, all, all, List.of()));
            done(
                    "root",
                    new AuthChange.AddUser(team + "-boss", "hash"),
                    new AuthChange.GrantRole(team + "-boss", team + ":admin"));
            done(
                    team + "-boss",
                    new AuthChange.AddUser(team + "-app", "hash"),
                    new AuthChange.GrantRole(team + "-app", team + ":writer"));
        }
    }

    private static RangePermission permission(String prefix) {
        return new RangePermission(RangePermission.Access.READ_WRITE, KeyRange.prefix(Bytes.utf8(prefix)));
    }

    private static Command.Put put(String key, int bytes, long lease) {
        return new Command.Put(Bytes.utf8(key), Bytes.utf8("x".repeat(bytes)), lease, false, false, false);
    }

    private @Nullable Failure as(String user, Command command) {
        Caller caller = user.isEmpty() ? Caller.ANONYMOUS : Caller.of(user).withOrigin(ORIGIN);
        var results = store.apply(
                1,
                ++index,
                List.of(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command.onBehalfOf(caller))))));
        store.publish();
        return results.getFirst() instanceof CommandResult.Failed failed ? failed.failure() : null;
    }

    private void done(String user, Command... commands) {
        for (Command command : commands) {
            assertThat(as(user, command)).as("%s", command).isNull();
        }
    }

    private long stored(Team team) {
        return store.account(User.account(team.ownRole())).storedBytes;
    }

    @Test
    void theNodeOfALaterMemberBelongsToNoTeam() {
        grant("shop:writer", "node/shop-", "session/shop-");

        done(
                "",
                new MembershipChange.Publish(
                        7,
                        "shop-1",
                        List.of("http://a:1"),
                        List.of(),
                        "d",
                        2,
                        List.of(),
                        AuditRecord.RETENTION_MILLIS_DEFAULT));

        assertThat(Stream.of("node/shop-1", "session/shop-1", "node/shop-2"))
                .filteredOn(key -> mayWrite("shop-app", key))
                .containsExactly("node/shop-2");
    }

    @Test
    void aKubernetesServiceBelongsToItsNamespaceAndExplicitGrantsStay() {
        grant("shop:writer", "service/shop-", "service/web.default.svc");
        done(
                "root",
                new AuthChange.AddRole("ops"),
                new AuthChange.AddUser("ops", ""),
                new AuthChange.GrantRole("ops", "ops"));
        grant("ops", "service/shop-");
        var names = List.of("shop-gw.bank.svc", "shop-gw.BANK.SVC", "bank-gw.shop-eu.svc", "web.default.svc");

        assertThat(names)
                .filteredOn(name -> mayWrite("shop-app", "service/" + name))
                .isEqualTo(names.subList(2, 4));
        assertThat(names).filteredOn(name -> mayWrite("ops", "service/" + name)).isEqualTo(names.subList(0, 2));
    }

    private void grant(String role, String... prefixes) {
        Stream.of(prefixes).forEach(each -> done("root", new AuthChange.GrantPermission(role, permission(each))));
    }

    private boolean mayWrite(String user, String key) {
        return store.authorizer().checkWrite(Caller.of(user), KeyRange.single(Bytes.utf8(key))) == null;
    }

    @Test
    void narrowingKeepsWhatRootHasGrantedAndSurvivesARestart() {
        grant("shop:writer", "session/", "shared/");
        done(
                "shop-boss",
                new AuthChange.AddRole("shop:ci"),
                new AuthChange.GrantPermission("shop:ci", permission("session/a")));
        grant("shop:ci", "extra/");
        var generated = List.of(
                permission("session/").withFeatures(List.of("consul")),
                permission("shop/").withFeatures(List.of("keys")));

        assertThat(as("shop-boss", new AuthChange.NarrowTeam("shop", generated)))
                .isEqualTo(Failure.PERMISSION_DENIED);
        done("root", new AuthChange.NarrowTeam("shop", generated));
        store.close();
        store = Store.open(home.open(), StateMachineModules.NONE, StoreOptions.TINY);

        assertThat(store.auth().role("shop:writer").rangePermissions())
                .containsExactly(generated.get(0), permission("shared/"), generated.get(1));
        assertThat(store.auth().role("shop:ci").rangePermissions())
                .containsExactly(permission("extra/"), permission("session/a").withFeatures(List.of("consul")));
        assertThat(mayWrite("shop-app", "session/a")).isTrue();
        assertThat(as("shop-app", put("session/a", 1, 0))).isEqualTo(Failure.PERMISSION_DENIED);
    }

    @Test
    void aFrozenTeamBlocksNoKeyThatOnlyLooksLikeItsName() {
        done(
                "root",
                new AuthChange.GrantPermission(
                        "shop:writer", permission("/shop/").withFeatures(List.of("zookeeper"))));
        grant("bank:writer", "/shop/");

        done("root", new AuthChange.AddRole(SHOP.frozenRole()));

        assertThat(mayWrite("bank-app", "/shop/a")).isFalse();
        done("bank-app", put("/shop/a", 1, 0));
    }

    @Test
    void anAdministratorChangesNothingOutsideOfTheTeam() {
        done(
                "root",
                new AuthChange.AddRole("ops"),
                new AuthChange.AddUser("both", "hash"),
                new AuthChange.AddUser("idle", "hash"));
        done("root", new AuthChange.GrantRole("both", "shop:reader"), new AuthChange.GrantRole("both", "ops"));
        done("shop-boss", new AuthChange.AddRole("shop:ci"));

        for (AuthChange change : List.of(
                new AuthChange.AddUser("bank-spy", ""),
                new AuthChange.AddUser("anonymous@etcd", ""),
                new AuthChange.AddUser("shop-system:admin", ""),
                new AuthChange.ChangePassword("root", ""),
                new AuthChange.ChangePassword("bank-app", ""),
                new AuthChange.ChangePassword("both", ""),
                new AuthChange.ChangePassword("idle", ""),
                new AuthChange.DeleteUser("both"),
                new AuthChange.DeleteUser("missing"),
                new AuthChange.GrantRole("shop-app", "root"),
                new AuthChange.GrantRole("shop-app", "ops"),
                new AuthChange.GrantRole("shop-app", "bank:reader"),
                new AuthChange.GrantRole("bank-app", "shop:writer"),
                new AuthChange.RevokeRole("both", "ops"),
                new AuthChange.AddRole("bank:ci"),
                new AuthChange.AddRole("new:team"),
                new AuthChange.DeleteRole("shop:team"),
                new AuthChange.GrantPermission("shop:ci", permission("shop")),
                new AuthChange.GrantPermission("shop:reader", permission("shop/")),
                new AuthChange.RevokePermission(
                        "bank:writer", permission("bank/").range()),
                new AuthChange.LimitRole("shop:team", UserLimits.of(UserLimit.WATCHES, 0)),
                new AuthChange.PutTeam("shop", false, List.of(permission("bank/")), List.of(), List.of()),
                new AuthChange.DeleteTeam("bank"),
                new AuthChange.Disable())) {
            assertThat(as("shop-boss", change)).as("%s", change).isEqualTo(Failure.PERMISSION_DENIED);
        }
        assertThat(as("shop-app", new AuthChange.AddUser("shop-more", ""))).isEqualTo(Failure.PERMISSION_DENIED);
    }

    @Test
    void aRoleOfTheTeamLosesWhatTheTeamLoses() {
        done(
                "shop-boss",
                new AuthChange.AddRole("shop:ci"),
                new AuthChange.GrantPermission("shop:ci", permission("shop/ci/")));
        done(
                "root",
                new AuthChange.RevokePermission(
                        "shop:admin", permission("shop/").range()));
        assertThat(store.auth().role("shop:ci").rangePermissions()).hasSize(1);

        done(
                "root",
                new AuthChange.RevokePermission(
                        "shop:writer", permission("shop/").range()));

        assertThat(store.auth().role("shop:ci").rangePermissions()).isEmpty();
    }

    @Test
    void anAdministratorCannotReleaseAUserFromTheLimitsOfTheTeam() {
        done("root", new AuthChange.AddUser("ann", "hash"), new AuthChange.GrantRole("ann", "shop:reader"));

        done("shop-boss", new AuthChange.RevokeRole("ann", "shop:reader"));

        assertThat(store.auth().payerOf("ann")).isEqualTo("shop:team");
        assertThat(as("shop-boss", new AuthChange.RevokeRole("ann", "shop:team")))
                .isEqualTo(Failure.PERMISSION_DENIED);
    }

    @Test
    void allUsersOfATeamShareItsStoredBytes() {
        done("root", new AuthChange.LimitRole("shop:team", UserLimits.of(UserLimit.STORED_BYTES, 1_500)));
        done("shop-boss", put("shop/a", 1_000, 0));

        assertThat(as("shop-app", put("shop/b", 1_000, 0))).isEqualTo(Failure.STORED_BYTES_LIMIT);
        assertThat(as("bank-app", put("bank/b", 1_000, 0))).isNull();
    }

    @Test
    void aLeaseCountsForTheTeamAfterItsUserHasMovedAndAfterARestart() {
        done(
                "shop-app",
                Command.GrantLease.ofSeconds(7, 60),
                put("shop/a", 1, 7),
                new Command.DeleteRange(permission("shop/").range(), false));
        done("shop-boss", new AuthChange.DeleteUser("shop-app"));
        done("root", new AuthChange.AddUser("shop-app", "hash"), new AuthChange.GrantRole("shop-app", "bank:writer"));
        store.flush();
        store.close();
        store = Store.open(home.open(), StateMachineModules.NONE, StoreOptions.TINY);

        assertThat(stored(SHOP)).isEqualTo(PendingAccounts.LEASE_BYTES);
        assertThat(as("shop-app", new Command.RevokeLease(7))).isEqualTo(Failure.PERMISSION_DENIED);
        done("root", new Command.RevokeLease(7));
        assertThat(List.of(stored(SHOP), stored(new Team("bank")))).containsOnly(0L);
    }

    @Test
    void aUserInTwoTeamsIsChargedToTheOneInWhichItWrites() {
        done("root", new AuthChange.GrantRole("shop-app", "bank:reader"));

        assertThat(store.auth().payerOf("shop-app")).isEqualTo("shop:team");
    }

    @Test
    void deletingATeamKeepsOnlyTheUsersWhoHaveOtherRoles() {
        done("root", new AuthChange.GrantRole("shop-app", "bank:reader"), new AuthChange.DeleteTeam("shop"));

        assertThat(store.auth().users()).containsOnlyKeys("root", "bank-boss", "bank-app", "shop-app");
        assertThat(store.auth().roles().keySet()).allMatch(role -> role.startsWith("bank:"));
    }

    @Test
    void aNewTeamDoesNotAdoptAnExistingRole() {
        done("root", new AuthChange.AddRole("mail:admin"));

        assertThat(as("root", new AuthChange.PutTeam("mail", true, List.of(), List.of(), List.of())))
                .isEqualTo(Failure.ROLE_EXISTS);
    }

    @Test
    void aRoleOfTheTeamCannotWriteWhatTheTeamMayNowOnlyRead() {
        done(
                "shop-boss",
                new AuthChange.AddRole("shop:ci"),
                new AuthChange.GrantPermission("shop:ci", permission("shop/ci/")),
                new AuthChange.GrantRole("shop-app", "shop:ci"));
        var read = new RangePermission(
                RangePermission.Access.READ, permission("shop/").range());

        done(
                "root",
                new AuthChange.GrantPermission("shop:admin", read),
                new AuthChange.GrantPermission("shop:writer", read));

        assertThat(as("shop-app", put("shop/ci/a", 1, 0))).isEqualTo(Failure.PERMISSION_DENIED);
    }

    private @Nullable Failure signIn(String user, long issuedMillis, String... roles) {
        var token = new AccessToken(
                "session-" + issuedMillis,
                AccessToken.Kind.ID_TOKEN,
                Bytes.utf8(issuedMillis + user),
                Bytes.EMPTY,
                issuedMillis,
                Long.MAX_VALUE);
        return as(user, new AuthChange.SignIn(user, "subject", List.of(roles), token));
    }

    @Test
    void anAdministratorCannotReviveItsRevokedIdTokenByDeletingItself() {
        assertThat(signIn("sso.eve", 1, "root")).isNull();
        done("root", new AuthChange.RevokeToken("sso.eve", "session-1"));
        assertThat(signIn("sso.eve", 2, "shop:admin")).isNull();

        assertThat(as("sso.eve", new AuthChange.DeleteUser("sso.eve"))).isEqualTo(Failure.PERMISSION_DENIED);

        assertThat(signIn("sso.eve", 1, "root")).isEqualTo(Failure.PERMISSION_DENIED);
    }

    @Test
    void theRecordOfASignInBelongsToTheTeamWhoseRolesItNames() {
        assertThat(signIn("sso.eve", 1, "shop:writer")).isNull();
        assertThat(signIn("sso.eve", 2, "shop:writer", "bank:admin")).isNull();
        assertThat(signIn("sso.eve", 3, "shop:writer")).isNull();
        assertThat(signIn("sso.eve", 4, "bank:reader")).isNull();
        assertThat(signIn("sso.eve", 5)).isNull();
        List<String> teams = new ArrayList<>();

        store.auditLog().read(0, (_, record) -> !record.user().equals("sso.eve") || teams.add(record.team()));

        assertThat(teams).containsExactly("shop", "", "shop", "bank", "bank");
    }

    @Test
    void aTeamPaysForClientsWithoutALoginOnlyIfTheyMayWrite() {
        done(
                "root",
                new AuthChange.AddUser("anonymous@dns", ""),
                new AuthChange.GrantRole("anonymous@dns", "bank:reader"),
                new AuthChange.GrantRole("anonymous@dns", "shop:reader"));
        assertThat(store.auth().payerOf("anonymous@dns")).isEqualTo("anonymous@dns");

        done("root", new AuthChange.GrantRole("anonymous@dns", "shop:writer"));

        assertThat(store.auth().payerOf("anonymous@dns")).isEqualTo("shop:team");
    }

    @Test
    void manyPeopleDoNotKeepATeamFromAddingAUserForAProgram() {
        for (int i = 0; i < 500; i++) {
            assertThat(signIn("sso.p" + i, 1, "shop:reader")).isNull();
        }

        done("shop-boss", new AuthChange.AddUser("shop-ci", ""));
    }

    @Test
    void aChangeOfUsersCostsMoreStepsInAClusterWithManyUsers() {
        for (int i = 0; i < 500; i++) {
            assertThat(signIn("sso.p" + i, 1, "bank:reader")).isNull();
        }

        done("shop-boss", new AuthChange.AddRole("shop:ci"));

        assertThat(store.lastSharedSteps()[0]).isPositive();
    }

    @Test
    void anAuditRecordBelongsToTheTeamThatItConcerns() {
        done("shop-boss", new AuthChange.DeleteUser("shop-app"));
        List<String> ofShop = new ArrayList<>();

        store.auditLog()
                .read(
                        0,
                        (_, record) -> !record.team().equals("shop")
                                || ofShop.add(record.action().type() + " "
                                        + record.action().subject()));

        assertThat(ofShop)
                .containsExactly(
                        "team.add shop",
                        "user.grant shop-boss",
                        "user.add shop-app",
                        "user.grant shop-app",
                        "user.delete shop-app");
    }

    @Test
    void storedAccessKeysAreDeletedWithTheirUserFromTheSecondLevelOn() {
        String prefix = "apollo-access-key/";
        var kept = List.of("a/bank-app/1", "a/bank-boss/1", "a/shop-apple/1", "shop-app", "shop-app/x/1");
        Stream.concat(kept.stream(), Stream.of("a/shop-app/1", "b/shop-app/1/2", "a/shop-boss/1"))
                .forEach(key -> done("root", put(prefix + key, 1, 0)));
        done("root", new AuthChange.DeleteUser("bank-app"));
        done("", new Command.RaiseFeatureLevel(FeatureLevel.SECOND));

        done("shop-boss", new AuthChange.DeleteUser("shop-app"));
        done("root", new AuthChange.DeleteTeam("shop"));
        done("root", new AuthChange.AddUser("Bank-Boss", ""), new AuthChange.DeleteUser("Bank-Boss"));

        assertThat(store.rangeUnchecked(RangeQuery.of(KeyRange.prefix(Bytes.utf8(prefix))))
                        .pairs())
                .map(pair -> pair.key().toString().substring(prefix.length()))
                .isEqualTo(kept);
    }

    /// Both users would have the same stored access keys.
    @Test
    void anAdministratorCannotAddAnotherSpellingOfAUserFromTheSecondLevelOn() {
        done("root", new AuthChange.GrantRole("shop-app", "bank:reader"));
        done("shop-boss", new AuthChange.AddUser("shop-BOSS", ""));
        done("", new Command.RaiseFeatureLevel(FeatureLevel.SECOND));

        assertThat(as("shop-boss", new AuthChange.AddUser("shop-APP", ""))).isEqualTo(Failure.USER_EXISTS);
    }

    @Test
    void aTeamKeepsItsIdUntilItIsDeleted() {
        assertThat(store.auth().role(SHOP.ownRole()).teamId()).isZero();
        done("", new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        done(
                "root",
                new AuthChange.DeleteTeam("shop"),
                new AuthChange.PutTeam("shop", true, List.of(), List.of(), List.of()));
        long id = store.auth().role(SHOP.ownRole()).teamId();

        done("root", new AuthChange.PutTeam("shop", false, List.of(), List.of(), List.of()));
        done("root", new AuthChange.LimitRole(SHOP.ownRole(), UserLimits.of(UserLimit.WATCHES, 5)));
        grant("shop:writer", "more/");
        store.flush();
        store.close();
        store = Store.open(home.open(), StateMachineModules.NONE, StoreOptions.TINY);

        assertThat(store.auth().role(SHOP.ownRole()).teamId()).isPositive().isEqualTo(id);
    }

    @Test
    void theSearchForStoredAccessKeysIsCharged() {
        done("", new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        IntStream.range(0, 1_000).forEach(i -> done("root", put("apollo-access-key/a/bank-app/" + i, 1, 0)));

        done("shop-boss", new AuthChange.DeleteUser("shop-app"));

        assertThat(store.lastSteps()).isGreaterThan(1_000);
    }

    @Test
    @Tag("extended")
    void aTeamThatDeletesManyUsersRevivesNothingAndOutdatesNothingOfAnother() {
        done("", new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        for (int i = 0; i < 1_002; i++) {
            done("shop-boss", new AuthChange.AddUser("shop-" + i, ""), new AuthChange.DeleteUser("shop-" + i));
        }
        assertThat(store.auth().deletedNames().millis()).hasSize(1_001).doesNotContainKey("shop-0");
        done("root", new AuthChange.AddUser("shop-0", ""), new AuthChange.AddUser("bank-0", ""));
        store.flush();
        store.close();
        store = Store.open(home.open(), StateMachineModules.NONE, StoreOptions.TINY);

        assertThat(Stream.of("shop-0", "shop-app", "bank-0")
                        .filter(name -> store.auth().knows(store.auth().vouchedFor(name, 0))))
                .containsExactly("shop-app", "bank-0");
    }
}
