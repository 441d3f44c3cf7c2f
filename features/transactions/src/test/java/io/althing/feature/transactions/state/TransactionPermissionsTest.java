package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionFixture.begin;
import static io.althing.feature.transactions.state.TransactionFixture.commit;
import static io.althing.feature.transactions.state.TransactionFixture.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.state.TransactionResponse.Reason;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.command.AuthChange;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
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
        var command = TransactionRequest.of(Caller.of(user), log.nowMillis, operations)
                .onBehalfOf(Caller.of(user));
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
    void auditLogHasWhatOperatorsDo() {
        var request = new TransactionRequest("ann", 1, List.of(commit("t")));
        var retry = new TransactionRequest("ann", 1, List.of(new TransactionOperation.Resolve("t", "a", "by phone")));
        assertThat(TransactionAudit.of(request, false)).isNull();
        assertThat(TransactionAudit.of(request, true))
                .hasToString("AuditAction[type=transaction.commit, subject=t, detail=]");
        assertThat(TransactionAudit.of(retry, false))
                .hasToString("AuditAction[type=transaction.resolve, subject=t/a, detail=by phone]");
    }

    @Test
    void unknownTransactionIsRefusedWithoutPermission() {
        var command = new TransactionRequest("bank", 1, List.of(commit("unknown"))).onBehalfOf(Caller.of("bank"));
        var result = (CommandResult.ModuleResult) log.apply(command);
        assertThat(((TransactionResponse.Refused) result.response()).reason()).isEqualTo(Reason.NO_SUCH_TRANSACTION);
    }
}
