package io.althing.store;

import static io.althing.store.StoreFixture.deleteOf;
import static io.althing.store.StoreFixture.putOf;
import static io.althing.store.StoreFixture.single;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StoreAuthTest {
    private final StoreFixture storeFixture = new StoreFixture();

    private void enable() {
        storeFixture.apply(new AuthChange.AddUser("root", "hash"));
        storeFixture.apply(new AuthChange.GrantRole("root", "root"));
        storeFixture.apply(new AuthChange.Enable(Bytes.utf8("key")));
    }

    private void allow(String user, Access access, KeyRange range) {
        asRoot(new AuthChange.AddUser(user, "hash"));
        asRoot(new AuthChange.AddRole(user + "s"));
        asRoot(new AuthChange.GrantRole(user, user + "s"));
        asRoot(new AuthChange.GrantPermission(user + "s", new RangePermission(access, range)));
    }

    private void asRoot(Command command) {
        assertThat(as("root", command)).isNull();
    }

    private @Nullable Failure as(String user, Command command) {
        return failure(storeFixture.apply(new Command.Authenticated(user, command)));
    }

    private static @Nullable Failure failure(CommandResult commandResult) {
        return commandResult instanceof CommandResult.Failed(var revision, var failure) ? failure : null;
    }

    private @Nullable Failure reads(String user, KeyRange range) {
        return failure(storeFixture.store.range(Caller.of(user), RangeQuery.of(range)));
    }

    private static KeyRange range(String from, String to) {
        return new KeyRange(Bytes.utf8(from), Bytes.utf8(to));
    }

    @Test
    void enablingNeedsARootUserWithTheRootRole() {
        assertThat(failure(storeFixture.apply(new AuthChange.Enable(Bytes.utf8("key")))))
                .isEqualTo(Failure.ROOT_USER_MISSING);
        storeFixture.apply(new AuthChange.AddUser("root", "hash"));
        assertThat(failure(storeFixture.apply(new AuthChange.Enable(Bytes.utf8("key")))))
                .isEqualTo(Failure.ROOT_ROLE_NOT_GRANTED);
        storeFixture.apply(new AuthChange.GrantRole("root", "root"));
        assertThat(failure(storeFixture.apply(new AuthChange.Enable(Bytes.utf8("key")))))
                .isNull();
        assertThat(storeFixture.store.auth().isEnabled()).isTrue();
        assertThat(as("root", new AuthChange.Enable(Bytes.utf8("other"))))
                .as("twice is once")
                .isNull();
        assertThat(storeFixture.store.auth().tokenKey()).isEqualTo(Bytes.utf8("key"));
    }

    @Test
    void anonymousCallersAreDeniedWhileAuthIsOn() {
        storeFixture.put("a", "x");
        enable();
        assertThat(failure(storeFixture.apply(putOf("a", "y")))).isEqualTo(Failure.UNAUTHENTICATED);
        assertThat(failure(storeFixture.apply(new Command.Compact(1).onBehalfOf(Caller.ANONYMOUS))))
                .isEqualTo(Failure.UNAUTHENTICATED);
        assertThat(failure(storeFixture.apply(new AuthChange.AddUser("eve", "hash"))))
                .isEqualTo(Failure.UNAUTHENTICATED);
        assertThat(failure(storeFixture.store.range(RangeQuery.of(single("a")))))
                .isEqualTo(Failure.UNAUTHENTICATED);
        assertThat(as("", putOf("a", "y"))).isEqualTo(Failure.UNAUTHENTICATED);
        assertThat(as("unknown", putOf("a", "y"))).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(storeFixture.store.revision()).isEqualTo(2);
    }

    @Test
    void aMemberMayCompactWithoutAUser() {
        storeFixture.put("a", "x");
        enable();
        assertThat(failure(storeFixture.apply(new Command.Compact(2)))).isNull();
    }

    @Test
    void rootMayDoEverything() {
        enable();
        asRoot(putOf("a", "x"));
        asRoot(new Command.Compact(2));
        asRoot(Command.GrantLease.ofSeconds(1, 10));
        asRoot(new Command.RevokeLease(1));
        assertThat(reads("root", StoreFixture.all())).isNull();
    }

    @Test
    void aUserIsAllowedWhatItsRolesPermit() {
        enable();
        allow("ann", Access.WRITE, range("a", "c"));
        allow("bob", Access.READ, range("a", "c"));
        assertThat(as("ann", putOf("b", "x"))).isNull();
        assertThat(as("ann", putOf("c", "x"))).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(as("bob", putOf("b", "x"))).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(reads("bob", range("a", "c"))).isNull();
        assertThat(reads("bob", range("a", "c\0"))).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(reads("ann", single("b"))).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(as("ann", new Command.Compact(1))).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(as("ann", new AuthChange.GrantRole("ann", "root"))).isEqualTo(Failure.PERMISSION_DENIED);
    }

    @Test
    void permissionOnOneKeyIsNoPermissionOnItsSuffixes() {
        enable();
        allow("ann", Access.READ_WRITE, single("k"));
        assertThat(reads("ann", single("k"))).isNull();
        assertThat(reads("ann", new KeyRange(Bytes.utf8("k"), null))).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(reads("ann", range("k", "k\0\0"))).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(reads("ann", range("z", "a"))).as("empty, but not hers").isEqualTo(Failure.PERMISSION_DENIED);
    }

    @Test
    void rangesOfSeveralRolesCoverTogether() {
        enable();
        allow("ann", Access.READ, range("a", "c"));
        asRoot(new AuthChange.AddRole("more"));
        asRoot(new AuthChange.GrantRole("ann", "more"));
        asRoot(new AuthChange.GrantPermission("more", new RangePermission(Access.READ_WRITE, range("b", "e"))));
        asRoot(new AuthChange.GrantPermission("more", new RangePermission(Access.READ, range("e", "f"))));
        assertThat(reads("ann", range("a", "f"))).isNull();
        assertThat(reads("ann", range("a", "g"))).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(as("ann", deleteOf("d"))).isNull();
        assertThat(as("ann", deleteOf("a"))).isEqualTo(Failure.PERMISSION_DENIED);
    }

    @Test
    void bothBranchesAndAllComparesOfATransactionCount() {
        enable();
        allow("ann", Access.READ_WRITE, range("a", "c"));
        var isNew =
                new KeyCondition(single("a"), KeyCondition.Target.CREATE, KeyCondition.Relation.EQUAL, 0, Bytes.EMPTY);
        var isForeign =
                new KeyCondition(single("x"), KeyCondition.Target.CREATE, KeyCondition.Relation.EQUAL, 0, Bytes.EMPTY);
        assertThat(as("ann", new Command.Transaction(List.of(isNew), List.of(putOf("a", "1")), List.of())))
                .isNull();
        assertThat(as("ann", new Command.Transaction(List.of(isNew), List.of(), List.of(putOf("x", "1")))))
                .isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(as("ann", new Command.Transaction(List.of(isForeign), List.of(putOf("a", "1")), List.of())))
                .isEqualTo(Failure.PERMISSION_DENIED);
        var nested = new Command.Transaction(List.of(), List.of(deleteOf("x")), List.of());
        assertThat(as("ann", new Command.Transaction(List.of(), List.of(nested), List.of())))
                .isEqualTo(Failure.PERMISSION_DENIED);
    }

    @Test
    void previousValuesNeedReadPermission() {
        enable();
        allow("ann", Access.WRITE, range("a", "c"));
        var put = new Command.Put(Bytes.utf8("a"), Bytes.utf8("x"), 0, true, false, false);
        assertThat(as("ann", put)).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(as("ann", new Command.DeleteRange(single("a"), true))).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(as("ann", new Command.DeleteRange(single("a"), false))).isNull();
    }

    @Test
    void aLeaseNeedsPermissionToWriteAllItsKeys() {
        enable();
        allow("ann", Access.READ_WRITE, range("a", "c"));
        asRoot(Command.GrantLease.ofSeconds(7, 60));
        asRoot(new Command.Put(Bytes.utf8("x"), Bytes.EMPTY, 7, false, false, false));
        var put = new Command.Put(Bytes.utf8("a"), Bytes.EMPTY, 7, false, false, false);
        assertThat(as("ann", put)).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(as("ann", new Command.RevokeLease(7))).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(as("ann", Command.GrantLease.ofSeconds(8, 60))).isNull();
        assertThat(as("ann", new Command.Put(Bytes.utf8("a"), Bytes.EMPTY, 8, false, false, false)))
                .isNull();
        assertThat(as("ann", new Command.RevokeLease(8))).isNull();
        assertThat(storeFixture.store.authorizer().checkLeaseKeys(Caller.of("ann"), 7))
                .isEqualTo(Failure.PERMISSION_DENIED);
    }

    @Test
    void aLeaseBelongsToTheUserWhoGrantedIt() {
        enable();
        allow("ann", Access.READ_WRITE, range("a", "b"));
        allow("bob", Access.READ_WRITE, range("b", "c"));
        allow("both", Access.READ_WRITE, range("a", "c"));
        assertThat(as("ann", Command.GrantLease.ofSeconds(7, 60))).isNull();
        var putB = new Command.Put(Bytes.utf8("b"), Bytes.EMPTY, 7, false, false, false);
        assertThat(as("bob", putB)).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(as("bob", new Command.RevokeLease(7))).isEqualTo(Failure.PERMISSION_DENIED);

        assertThat(as("ann", new Command.Put(Bytes.utf8("a"), Bytes.EMPTY, 7, false, false, false)))
                .isNull();
        assertThat(as("both", putB))
                .as("a user who could delete all of it may share it")
                .isNull();
        storeFixture.store.close();
        storeFixture.store = Store.open(storeFixture.home.open());
        var authorizer = storeFixture.store.authorizer();
        assertThat(authorizer.checkLeaseRenewal(Caller.of("ann"), 7, null)).isNull();
        assertThat(authorizer.checkLeaseRenewal(Caller.of("bob"), 7, null)).isEqualTo(Failure.PERMISSION_DENIED);
    }

    @Test
    void whatMembersProposeNeedsNoUser() {
        enable();
        asRoot(Command.GrantLease.ofSeconds(7, 60));
        assertThat(failure(storeFixture.apply(new Command.ExpireLeases(1, List.of(7L)))))
                .isNull();
        assertThat(storeFixture.store.lease(7)).isNull();
    }

    @Test
    void rootKeepsItsPermissionsWhileAuthIsOn() {
        enable();
        assertThat(as("root", new AuthChange.DeleteUser("root"))).isEqualTo(Failure.ROOT_REQUIRED);
        assertThat(as("root", new AuthChange.DeleteRole("root"))).isEqualTo(Failure.ROOT_REQUIRED);
        assertThat(as("root", new AuthChange.RevokeRole("root", "root"))).isEqualTo(Failure.ROOT_REQUIRED);
        asRoot(new AuthChange.Disable());
        assertThat(failure(storeFixture.apply(new AuthChange.DeleteUser("root"))))
                .isNull();
    }

    @Test
    void failuresNameMissingAndExistingRecords() {
        storeFixture.apply(new AuthChange.AddUser("ann", "hash"));
        storeFixture.apply(new AuthChange.AddRole("reader"));
        assertThat(failure(storeFixture.apply(new AuthChange.AddUser("ann", "other"))))
                .isEqualTo(Failure.USER_EXISTS);
        assertThat(failure(storeFixture.apply(new AuthChange.AddRole("reader"))))
                .isEqualTo(Failure.ROLE_EXISTS);
        assertThat(failure(storeFixture.apply(new AuthChange.DeleteUser("eve"))))
                .isEqualTo(Failure.USER_NOT_FOUND);
        assertThat(failure(storeFixture.apply(new AuthChange.ChangePassword("eve", ""))))
                .isEqualTo(Failure.USER_NOT_FOUND);
        assertThat(failure(storeFixture.apply(new AuthChange.GrantRole("ann", "writer"))))
                .isEqualTo(Failure.ROLE_NOT_FOUND);
        assertThat(failure(storeFixture.apply(new AuthChange.RevokeRole("ann", "reader"))))
                .isEqualTo(Failure.ROLE_NOT_GRANTED);
        assertThat(failure(storeFixture.apply(new AuthChange.RevokePermission("reader", single("a")))))
                .isEqualTo(Failure.PERMISSION_NOT_GRANTED);
    }

    @Test
    void everyChangeRaisesTheAuthRevisionAndARepetitionDoesNot() {
        assertThat(storeFixture.store.auth().revision()).isEqualTo(1);
        storeFixture.apply(new AuthChange.AddUser("ann", "hash"));
        storeFixture.apply(new AuthChange.AddRole("reader"));
        storeFixture.apply(new AuthChange.GrantRole("ann", "reader"));
        assertThat(storeFixture.store.auth().revision()).isEqualTo(4);
        storeFixture.apply(new AuthChange.GrantRole("ann", "reader"));
        assertThat(storeFixture.store.auth().revision()).isEqualTo(4);
        assertThat(storeFixture.store.revision()).as("the store's own stays").isEqualTo(1);
    }

    @Test
    void aDeletedRoleIsTakenFromItsUsers() {
        enable();
        allow("ann", Access.READ, range("a", "c"));
        asRoot(new AuthChange.DeleteRole("anns"));
        assertThat(reads("ann", single("a"))).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(storeFixture.store.auth().users().get("ann").roles()).isEmpty();
    }

    @Test
    void everythingIsThereAgainAfterARestart() {
        enable();
        allow("ann", Access.READ_WRITE, new KeyRange(Bytes.utf8("a"), null));
        asRoot(new AuthChange.AddUser("gone", "hash"));
        asRoot(new AuthChange.DeleteUser("gone"));
        var before = storeFixture.store.auth();
        storeFixture.store.flush();
        storeFixture.home.crash(0);

        var again = Store.open(storeFixture.home.open()).auth();

        assertThat(again.isEnabled()).isTrue();
        assertThat(again.revision()).isEqualTo(before.revision());
        assertThat(again.tokenKey()).isEqualTo(before.tokenKey());
        assertThat(again.users()).isEqualTo(before.users());
        assertThat(again.roles()).isEqualTo(before.roles());
    }
}
