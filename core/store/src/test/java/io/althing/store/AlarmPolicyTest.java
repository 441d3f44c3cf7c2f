package io.althing.store;

import static io.althing.store.StoreFixture.always;
import static io.althing.store.StoreFixture.deleteOf;
import static io.althing.store.StoreFixture.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.auth.Caller;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AlarmPolicyTest {
    private static final MemberAlarm NO_SPACE = new MemberAlarm(3, MemberAlarm.Kind.NO_SPACE);
    private static final MemberAlarm CORRUPT = new MemberAlarm(3, MemberAlarm.Kind.CORRUPT);

    private final StoreFixture storeFixture = new StoreFixture();

    private @Nullable Failure refusal(Command command) {
        return storeFixture.apply(command) instanceof CommandResult.Failed(var revision, var failure) ? failure : null;
    }

    @Test
    void withoutSpaceOnlyNewDataIsRefused() {
        storeFixture.put("a", "x");
        storeFixture.apply(Command.GrantLease.ofSeconds(1, 60));
        storeFixture.apply(new Command.RaiseAlarm(NO_SPACE));
        assertThat(refusal(putOf("a", "y"))).isEqualTo(Failure.NO_SPACE);
        assertThat(refusal(always(deleteOf("a"), putOf("b", "y")))).isEqualTo(Failure.NO_SPACE);
        assertThat(refusal(always(always(putOf("b", "y"))))).isEqualTo(Failure.NO_SPACE);
        assertThat(refusal(new Command.Transaction(List.of(), List.of(), List.of(putOf("b", "y")))))
                .as("on the way not taken too")
                .isEqualTo(Failure.NO_SPACE);
        assertThat(refusal(Command.GrantLease.ofSeconds(2, 60)))
                .as("sessions of other features need leases")
                .isNull();
        assertThat(refusal(always(deleteOf("a")))).isNull();
        assertThat(refusal(deleteOf("a"))).isNull();
        assertThat(refusal(new Command.RevokeLease(1))).isNull();
        assertThat(refusal(new Command.Compact(2))).isNull();
        assertThat(refusal(new AuthChange.AddUser("ann", "hash"))).isNull();
    }

    @Test
    void differentStatesRefuseAllWrites() {
        storeFixture.put("a", "x");
        storeFixture.apply(Command.GrantLease.ofSeconds(1, 60));
        storeFixture.apply(new Command.RaiseAlarm(CORRUPT));
        assertThat(refusal(putOf("a", "y"))).isEqualTo(Failure.CORRUPT);
        assertThat(refusal(deleteOf("a"))).isEqualTo(Failure.CORRUPT);
        assertThat(refusal(new Command.Compact(2))).isEqualTo(Failure.CORRUPT);
        assertThat(refusal(new Command.RevokeLease(1))).isEqualTo(Failure.CORRUPT);
        assertThat(refusal(always(RangeQuery.of(StoreFixture.all())))).isNull();
        assertThat(storeFixture.range(StoreFixture.all()).count()).isOne();
    }

    @Test
    void aNearlyFullDiskRefusesNewDataOnly() {
        storeFixture.put("a", "x");
        storeFixture.apply(new Command.RaiseAlarm(new MemberAlarm(3, MemberAlarm.Kind.DISK_FULL)));
        assertThat(refusal(putOf("a", "y"))).isEqualTo(Failure.NO_SPACE);
        assertThat(refusal(deleteOf("a"))).isNull();
        assertThat(refusal(new Command.Compact(2))).isNull();
    }

    @Test
    void alarmsOfSeveralMembersAreClearedOneByOne() {
        MemberAlarm other = new MemberAlarm(4, MemberAlarm.Kind.NO_SPACE);
        storeFixture.apply(new Command.RaiseAlarm(NO_SPACE));
        assertThat(storeFixture.apply(new Command.RaiseAlarm(NO_SPACE)))
                .isEqualTo(new CommandResult.Alarms(1, List.of(NO_SPACE)));
        storeFixture.apply(new Command.RaiseAlarm(other));
        assertThat(storeFixture.store.alarms()).containsExactly(NO_SPACE, other);
        assertThat(storeFixture.apply(new Command.ClearAlarm(NO_SPACE)))
                .isEqualTo(new CommandResult.Alarms(1, List.of(NO_SPACE)));
        assertThat(storeFixture.apply(new Command.ClearAlarm(NO_SPACE)))
                .isEqualTo(new CommandResult.Alarms(1, List.of()));
        assertThat(refusal(putOf("a", "y"))).isEqualTo(Failure.NO_SPACE);
        storeFixture.apply(new Command.ClearAlarm(other));
        assertThat(refusal(putOf("a", "y"))).isNull();
    }

    @Test
    void alarmsSurviveARestart() {
        storeFixture.apply(new Command.RaiseAlarm(NO_SPACE));
        storeFixture.apply(new Command.RaiseAlarm(CORRUPT));
        storeFixture.apply(new Command.ClearAlarm(CORRUPT));
        storeFixture.store.flush();
        storeFixture.home.crash(0);
        assertThat(Store.open(storeFixture.home.open()).alarms()).containsExactly(NO_SPACE);
    }

    @Test
    void onlyRootAndMembersChangeAlarmsWhileAuthIsOn() {
        storeFixture.apply(new AuthChange.AddUser("root", "hash"));
        storeFixture.apply(new AuthChange.GrantRole("root", "root"));
        storeFixture.apply(new AuthChange.Enable(Bytes.utf8("key")));
        assertThat(refusal(new Command.Authenticated("", new Command.RaiseAlarm(NO_SPACE))))
                .isEqualTo(Failure.UNAUTHENTICATED);
        assertThat(refusal(new Command.RaiseAlarm(NO_SPACE))).isNull();
        assertThat(refusal(new Command.Authenticated("ann", new Command.ClearAlarm(NO_SPACE))))
                .isEqualTo(Failure.PERMISSION_DENIED);
        assertThat(refusal(new Command.Authenticated("root", new Command.ClearAlarm(NO_SPACE))))
                .isNull();
        assertThat(storeFixture.store.authorizer().checkRoot(Caller.ANONYMOUS)).isEqualTo(Failure.UNAUTHENTICATED);
    }
}
