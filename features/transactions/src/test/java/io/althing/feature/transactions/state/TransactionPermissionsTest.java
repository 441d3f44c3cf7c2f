package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionFixture.begin;
import static io.althing.feature.transactions.state.TransactionFixture.commit;
import static io.althing.feature.transactions.state.TransactionFixture.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.state.Refusal;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.command.AuthChange;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// With authentication on.
class TransactionPermissionsTest {
    private final TransactionFixture log = new TransactionFixture();

    @BeforeEach
    void turnAuthenticationOn() {
        log.done(begin("t", TransactionKind.TCC, spec("a")));
        log.apply(new AuthChange.AddUser("root", ""));
        log.apply(new AuthChange.GrantRole("root", "root"));
        for (String application : List.of("shop", "bank")) {
            log.apply(new AuthChange.AddUser(application, ""));
            log.apply(new AuthChange.AddRole(application));
            log.apply(new AuthChange.GrantRole(application, application));
            var keys = KeyRange.prefix(TransactionReader.permissionKey(application, ""));
            log.apply(new AuthChange.GrantPermission(application, new RangePermission(Access.READ_WRITE, keys)));
        }
        log.apply(new AuthChange.Enable(Bytes.utf8("key")));
    }

    private boolean isAllowed(String user, TransactionOperation... operations) {
        var command = log.module.command(Caller.of(user), new TransactionRequest(user, false, List.of(operations)));
        return log.apply(command) instanceof CommandResult.ModuleResult;
    }

    @Test
    void applicationsChangeOnlyTheirTransactions() {
        assertThat(isAllowed("bank", new TransactionOperation.AddBranch("t", spec("b"))))
                .isFalse();
        assertThat(isAllowed("bank", begin("new", TransactionKind.TCC), commit("new")))
                .isFalse();
        assertThat(isAllowed("shop", begin("new", TransactionKind.TCC), commit("new")))
                .isTrue();
        assertThat(isAllowed("bank", commit("t"))).isFalse();
        assertThat(isAllowed("shop", commit("t"))).isTrue();
    }

    /// The id belongs to another application: its permission counts too, so nothing can be learned.
    @Test
    void idOfAnotherApplicationIsNoWayIn() {
        var begin = new TransactionOperation.Begin(
                "t", TransactionKind.TCC, "bank", 0, TransactionFixture.RETRY, null, List.of(), false);
        assertThat(isAllowed("bank", begin, commit("t"))).isFalse();
    }

    @Test
    void reportsAndDeadlinesAreForMembers() {
        assertThat(isAllowed("root", commit("t"))).isTrue();
        var report = TransactionFixture.report(log.due("a"), false, false);
        assertThat(isAllowed("shop", report)).isFalse();
        assertThat(isAllowed("shop", new TransactionOperation.RunDue(0))).isFalse();
        assertThat(isAllowed("root", report)).isTrue();
    }

    @Test
    void aListContinuesOnlyAfterWhatTheCallerMayRead() {
        List.of("a", "b", "c").forEach(id -> isAllowed("root", begin(id, TransactionKind.TCC)));
        Predicate<Transaction> mayRead = each -> !each.id().equals("b");
        for (var state : new TransactionState[] {null, TransactionState.ACTIVE}) {
            var first = log.reader().list(state, false, "", 1, mayRead);
            assertThat(first.transactions()).extracting(Transaction::id).containsExactly("a");
            assertThat(first.token())
                    .isEqualTo(log.reader().list(state, false, "", 1, _ -> true).token());
            var rest = log.reader().list(state, false, first.token(), 2, mayRead);
            assertThat(rest.transactions()).extracting(Transaction::id).containsExactly("c", "t");
            assertThat(rest.token()).isEmpty();
        }
    }

    @Test
    void auditLogHasWhatOperatorsDo() {
        var request = new TransactionRequest("ann", false, List.of(commit("t")));
        var retry =
                new TransactionRequest("ann", false, List.of(new TransactionOperation.Resolve("t", "a", "by phone")));
        assertThat(log.module.auditOf(request)).isNull();
        assertThat(log.module.auditOf(new TransactionRequest("ann", true, request.operations())))
                .hasToString("AuditAction[type=transaction.commit, subject=t, detail=]");
        assertThat(log.module.auditOf(retry))
                .hasToString("AuditAction[type=transaction.resolve, subject=t/a, detail=by phone]");
    }

    @Test
    void unknownTransactionIsRefusedWithoutPermission() {
        var command = log.module.command(Caller.of("bank"), TransactionRequest.of(List.of(commit("unknown"))));
        var result = (CommandResult.ModuleResult) log.apply(command);
        assertThat(((Refusal) result.response()).reason()).isEqualTo(TransactionRefusal.NO_SUCH_TRANSACTION);
    }
}
