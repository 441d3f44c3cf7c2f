package io.althing.feature.consul.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.consul.state.acl.AclLinks;
import io.althing.feature.consul.state.acl.AclPolicy;
import io.althing.feature.consul.state.acl.AclRule;
import io.althing.feature.consul.state.acl.AclToken;
import io.althing.store.Store;
import io.althing.store.auth.Caller;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.index.StoreOptions;
import io.althing.store.module.StateMachineModules;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The roles of ACL tokens, in a store whose cache holds the permissions of only a few of them.
class TokenRolesTest {
    private static final int TOKENS = 30;

    private final MemoryDirectory directory = new MemoryDirectory();
    private Store store = open();
    private long index;

    private Store open() {
        return Store.open(directory.open(), StateMachineModules.of(ConsulModule.MACHINE), StoreOptions.TINY);
    }

    /// Applies the commands as one log entry.
    private List<CommandResult> apply(Command... commands) {
        var results = store.apply(1, ++index, List.of(commands));
        store.publish();
        return results;
    }

    private static String user(int token) {
        return AclToken.userOf(new UUID(2, token));
    }

    /// Returns a command that lets a token write the keys `<folder>/0` to `<folder>/2`.
    private static Command policy(int token, String folder, boolean isNew) {
        List<AclRule> rules = IntStream.range(0, 3)
                .mapToObj(key -> new AclRule("key/" + folder + "/" + key, false, AclRule.Disposition.WRITE))
                .toList();
        var policy = new AclPolicy(new UUID(1, token), "policy-" + token, "", "", List.of(), rules);
        return ConsulModule.MACHINE.command(Caller.of("root"), new ConsulRequest.PutAclPolicy(policy, isNew));
    }

    private static Command write(int token, String key) {
        var set = new KvOperation(KvOperation.Verb.SET, key, Bytes.EMPTY, 0, 0, null);
        return ConsulModule.MACHINE.command(Caller.of(user(token)), new ConsulRequest.Execute(List.of(set)));
    }

    private boolean mayRead(int token, String key) {
        return store.authorizer().checkRead(Caller.of(user(token)), KeyRange.single(ConsulView.nameOfKey(key))) == null;
    }

    @BeforeEach
    void createTokens() {
        apply(
                new AuthChange.AddUser("root", "hash"),
                new AuthChange.GrantRole("root", "root"),
                new AuthChange.Enable(Bytes.utf8("key")));
        for (int each = 0; each < TOKENS; each++) {
            var links = new AclLinks(List.of(new UUID(1, each)), List.of(), List.of());
            var token = new AclToken(new UUID(2, each), AclToken.hash("secret " + each), "", links, false, 1, 0);
            apply(
                    policy(each, "team" + each, true),
                    ConsulModule.MACHINE.command(
                            Caller.of("root"), new ConsulRequest.PutAclToken(token, AclToken.Change.CREATE)));
        }
    }

    @Test
    void thePermissionsNeedOnlyTheCacheAlsoAfterARestart() {
        store.flush();
        store.close();
        store = open();

        for (int token = 0; token < TOKENS; token++) {
            assertThat(mayRead(token, "team" + token + "/1")).isTrue();
            assertThat(mayRead(token, "team" + (token + 1) + "/1")).isFalse();
        }

        assertThat(store.auth().roles().values())
                .hasSize(TOKENS)
                .allMatch(role -> role.rangePermissions().isEmpty());
        assertThat(store.auth().derivedRoles().usedBytes()).isBetween(1L, StoreOptions.TINY.roleCacheBytes());
    }

    @Test
    void aChangedPolicyAppliesToTheNextCommandOfTheSameEntry() {
        assertThat(mayRead(0, "team0/1")).isTrue();
        long authRevision = store.auth().revision();

        var results = apply(policy(0, "moved", false), write(0, "moved/1"), write(0, "team0/1"));

        assertThat(results.get(1)).isInstanceOf(CommandResult.ModuleResult.class);
        assertThat(results.get(2)).isInstanceOf(CommandResult.Failed.class);
        assertThat(mayRead(0, "team0/1")).isFalse();
        assertThat(store.auth().revision()).isGreaterThan(authRevision);
    }

    @Test
    void aReaderOfAnOldStateCachesNoPermissionsUnderTheOldDigest() {
        var old = store.auth();
        apply(policy(0, "moved", false));
        old.allPermissions(user(0));

        apply(policy(0, "team0", false));

        assertThat(mayRead(0, "team0/1")).isTrue();
        assertThat(mayRead(0, "moved/1")).isFalse();
    }
}
