package io.althing.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.auth.AccessToken;
import io.althing.store.auth.AccessToken.Kind;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLogins;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.EntryTime;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tokens, users' own passwords, and the users of an OpenID provider.
class StoreLoginsTest {
    private static final String ANN = "sso.ann";

    private final StoreFixture fixture = new StoreFixture();

    StoreLoginsTest() {
        for (String name : List.of("root", "bob", "eve")) {
            fixture.apply(new AuthChange.AddUser(name, "hash"));
        }
        fixture.apply(new AuthChange.AddRole("reader"));
        fixture.apply(new AuthChange.GrantRole("root", "root"));
        fixture.apply(new AuthChange.Enable(Bytes.utf8("key")));
    }

    private static AccessToken token(String name, Kind kind, long createdMillis, long expiresMillis) {
        byte[] hash =
                new ByteWriter(8).writeLong(User.account(name + createdMillis)).toByteArray();
        return new AccessToken(name, kind, Bytes.wrap(hash), Bytes.EMPTY, createdMillis, expiresMillis);
    }

    private @Nullable Failure as(String user, Command command) {
        return fixture.apply(new Command.Authenticated(user, command)) instanceof CommandResult.Failed failed
                ? failed.failure()
                : null;
    }

    private @Nullable Failure signIn(String name, String subject, long issuedMillis, String... roles) {
        var session = token("session-" + issuedMillis, Kind.ID_TOKEN, issuedMillis, issuedMillis + 100);
        return as(name, new AuthChange.SignIn(name, subject, List.of(roles), session));
    }

    private AuthState auth() {
        return fixture.store.auth();
    }

    private boolean isValid(String user, AccessToken token) {
        return fixture.store.authorizer().checkAuthenticated(Caller.loggedIn(auth().user(user), token.id())) == null;
    }

    private @Nullable Failure writeAs(Caller caller) {
        var command = new AuthChange.AddToken(
                "bob", token("t" + fixture.store.applied().index(), Kind.PROGRAM, 1, 100));
        return fixture.apply(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command.onBehalfOf(caller)))))
                        instanceof CommandResult.Failed failed
                ? failed.failure()
                : null;
    }

    @Test
    void aWriteThatWasUnderWayDoesNotOutlastItsLogin() {
        Caller byPassword = Caller.loggedIn(auth().user("bob"), 0);
        Caller byCertificate = auth().vouchedFor("bob");
        fixture.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        assertThat(writeAs(byPassword))
                .as("a login outlasts the rise of the level")
                .isNull();

        as("root", new AuthChange.ChangePassword("bob", "hash"));
        assertThat(writeAs(byPassword)).isEqualTo(Failure.PASSWORD_CHANGED);
        assertThat(writeAs(byCertificate)).isNull();

        as("root", new AuthChange.DeleteUser("bob"));
        as("root", new AuthChange.AddUser("bob", "hash"));
        assertThat(writeAs(byPassword)).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(writeAs(byCertificate)).isEqualTo(Failure.PERMISSION_DENIED);
    }

    @Test
    void aUserThatARestoreHasLostGetsAnotherIdentityAtTheSameRevision() {
        List<AuthState> histories = Stream.of(1_000_000L, 2_000_000L)
                .map(dateMillis -> {
                    Store store = new StoreFixture().store;
                    List<Command> commands = List.of(
                            new Command.RaiseFeatureLevel(FeatureLevel.SECOND), new AuthChange.AddUser("bob", "hash"));
                    store.apply(1, 1, EntryTime.of(dateMillis), commands, ApplySupervisor.STRICT);
                    store.publish();
                    return store.auth();
                })
                .toList();

        assertThat(histories.getLast().revision())
                .isEqualTo(histories.getFirst().revision());
        assertThat(histories.getLast().knows(histories.getFirst().vouchedFor("bob")))
                .isFalse();
    }

    @Test
    void identitiesAndTheDeletionOfAPersonOutlastARestart() {
        fixture.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        as("root", new AuthChange.AddUser("new", "hash"));
        signIn(ANN, "a", 5, "reader");
        as("root", new AuthChange.DeleteUser(ANN));
        var users = auth().users();

        fixture.store = Store.open(fixture.home.open());

        assertThat(auth().users()).isEqualTo(users);
        assertThat(signIn(ANN, "a", 5, "reader")).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(signIn(ANN, "a", 7, "reader")).isNull();
    }

    @Test
    void onlyItsUserAndRootChangeAToken() {
        var token = token("ci", Kind.PROGRAM, 1, 100);
        assertThat(as("eve", new AuthChange.AddToken("bob", token))).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(as("bob", new AuthChange.AddToken("bob", token))).isNull();
        assertThat(as("bob", new AuthChange.AddToken("bob", token))).isEqualTo(Failure.TOKEN_EXISTS);
        assertThat(as("eve", new AuthChange.RotateToken("bob", token, 0))).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(as("eve", new AuthChange.RevokeToken("bob", "ci"))).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(isValid("bob", token)).isTrue();
        assertThat(isValid("eve", token)).isFalse();

        assertThat(as("root", new AuthChange.RevokeToken("bob", "ci"))).isNull();
        assertThat(isValid("bob", token)).isFalse();
    }

    @Test
    void aRotationKeepsOnlyTheLastSecretAndOnlyForTheOverlap() {
        var first = token("ci", Kind.PROGRAM, 1, 100);
        var second = token("ci", Kind.PROGRAM, 2, 100);
        var third = token("ci", Kind.PROGRAM, 3, 100);
        long revision = auth().revision();
        as("bob", new AuthChange.AddToken("bob", first));
        as("bob", new AuthChange.RotateToken("bob", second, 50));
        as("bob", new AuthChange.RotateToken("bob", third, 50));
        fixture.apply(new AuthChange.ExpireTokens(49));
        assertThat(Stream.of(first, second, third).map(each -> isValid("bob", each)))
                .containsExactly(false, true, true);

        fixture.apply(new AuthChange.ExpireTokens(50));
        assertThat(auth().user("bob").logins().tokens()).containsExactly(third);
        assertThat(auth().revision()).as("JSON Web Tokens stay valid").isEqualTo(revision);
    }

    @Test
    void tokensAndSessionsAreBounded() {
        for (int i = 0; i < UserLogins.TOKENS_MAX + 5; i++) {
            assertThat(as("bob", new AuthChange.AddToken("bob", token("t" + i, Kind.PROGRAM, i, 100))))
                    .isEqualTo(i < UserLogins.TOKENS_MAX ? null : Failure.TOO_MANY_TOKENS);
            assertThat(as("bob", new AuthChange.AddToken("bob", token("s" + i, Kind.SESSION, i, 100))))
                    .isNull();
        }
        assertThat(auth().user("bob").logins().tokens())
                .hasSize(UserLogins.TOKENS_MAX + UserLogins.SESSIONS_MAX)
                .extracting(AccessToken::name)
                .contains("t0", "s5")
                .doesNotContain("s4");
    }

    @Test
    void anOwnPasswordChangesOnceAndEndsOnlyTheSessions() {
        as("bob", new AuthChange.AddToken("bob", token("ci", Kind.PROGRAM, 1, 100)));
        as("bob", new AuthChange.AddToken("bob", token("session-1", Kind.SESSION, 1, 100)));
        var change = new AuthChange.ChangeOwnPassword("bob", auth().user("bob").passwordRevision(), "new");

        assertThat(as("eve", change)).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(as("bob", change)).isNull();
        assertThat(as("bob", change)).as("the proof is for the old password").isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(auth().user("bob").logins().tokens())
                .extracting(AccessToken::name)
                .containsExactly("ci");
    }

    @Test
    void aPersonOfTheProviderNeverBecomesAnotherUser() {
        assertThat(signIn("root", "a", 1, "reader")).isEqualTo(Failure.NAME_OF_ANOTHER_USER);
        assertThat(signIn(ANN, "a", 1, "reader")).isNull();
        assertThat(signIn(ANN, "b", 2, "root")).isEqualTo(Failure.NAME_OF_ANOTHER_USER);
        for (var change : List.of(
                new AuthChange.AddUser("sso.bob", "hash"),
                new AuthChange.ChangePassword(ANN, "hash"),
                new AuthChange.GrantRole(ANN, "root"),
                new AuthChange.AddToken(ANN, token("ci", Kind.PROGRAM, 1, 100)))) {
            assertThat(as("root", change)).as("%s", change).isEqualTo(Failure.USER_OF_PROVIDER);
        }
    }

    @Test
    void theNewestIdTokenDecidesTheRoles() {
        assertThat(signIn(ANN, "a", 1, "missing")).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(auth().user(ANN)).isNull();

        signIn(ANN, "a", 3, "reader", "missing");
        signIn(ANN, "a", 2, "root");
        assertThat(auth().user(ANN).roles()).containsExactly("reader");

        as(ANN, new AuthChange.AddToken(ANN, token("ci", Kind.PROGRAM, 1, 100)));
        signIn(ANN, "a", 4);
        signIn(ANN, "a", 3, "reader");
        assertThat(auth().user(ANN).roles()).isEmpty();
        assertThat(auth().user(ANN).logins().tokens()).isEmpty();
    }

    @Test
    void aRevokedIdTokenDoesNotSignInAgain() {
        signIn(ANN, "a", 5, "reader");
        as("root", new AuthChange.RevokeToken(ANN, "session-5"));

        assertThat(signIn(ANN, "a", 5, "reader")).isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(signIn(ANN, "a", 6, "reader")).isNull();
    }

    @Test
    void idleUsersOfTheProviderAreDeleted() {
        signIn(ANN, "a", 5, "reader");
        fixture.apply(new AuthChange.ExpireTokens(200));
        fixture.apply(new AuthChange.ExpireTokens(UserLogins.IDLE_MILLIS_MAX));
        assertThat(auth().user(ANN).logins().tokens()).isEmpty();

        fixture.apply(new AuthChange.ExpireTokens(UserLogins.IDLE_MILLIS_MAX + 5));
        assertThat(auth().users()).containsOnlyKeys("root", "bob", "eve");
    }
}
