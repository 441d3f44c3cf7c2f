package io.althing.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.MembershipChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AuditLogReaderTest {
    private static final RequestOrigin TRACE = new RequestOrigin(1_700_000_000_000L, 7, "10.0.0.1");
    private static final Caller ROOT = Caller.of("root").withOrigin(TRACE);

    private final MemoryDirectory home = new MemoryDirectory();
    private Store store = Store.open(home.open());
    private long index;

    private void apply(Command command) {
        store.apply(1, ++index, List.of(command));
        store.publish();
    }

    private void enableAuth() {
        apply(new AuthChange.AddUser("root", "hash"));
        apply(new AuthChange.GrantRole("root", "root"));
        apply(new AuthChange.Enable(Bytes.utf8("key")));
    }

    private TreeMap<Long, AuditRecord> records() {
        TreeMap<Long, AuditRecord> records = new TreeMap<>();
        store.auditLog().read(0, (place, record) -> {
            records.put(place, record);
            return true;
        });
        return records;
    }

    private List<String> told() {
        return records().values().stream()
                .map(each -> each.user() + " " + each.action().type() + " "
                        + each.action().subject() + " " + each.action().detail())
                .toList();
    }

    private void recordAt(long timeMillis, int count) {
        Command record = new Command.RecordAudit(new AuditAction("leader.move", "", "")).onBehalfOf(ROOT);
        store.apply(1, ++index, timeMillis, Collections.nCopies(count, record));
        store.publish();
    }

    /// The times in the origins of all records are much earlier, as after a wrong clock.
    @Test
    void recordsAreKeptForTheirTimeHoweverManyFollow() {
        long upgradeMillis = 1_900_000_000_000L;
        recordAt(upgradeMillis - 5_000, 2);
        apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        recordAt(upgradeMillis, 1);
        recordAt(upgradeMillis + AuditRecord.RETENTION_MILLIS_DEFAULT - 1, AuditLogReader.RECORDS_MAX);
        assertThat(records()).hasSize(AuditLogReader.RECORDS_MAX + 3);

        var action = new AuditAction("leader.move", "", "");
        var usage = store.usage().ofAudit("root", action, AuditRecord.RETENTION_MILLIS_DEFAULT);
        store.flush();
        store.close();
        store = Store.open(home.open());
        assertThat(store.usage().ofAudit("root", action, AuditRecord.RETENTION_MILLIS_DEFAULT))
                .isEqualTo(usage);
        recordAt(upgradeMillis + AuditRecord.RETENTION_MILLIS_DEFAULT, 1);
        assertThat(records().firstKey()).isEqualTo(4);
        assertThat(records()).hasSize(AuditLogReader.RECORDS_MAX + 1);
    }

    @Test
    void changesAreRecordedWithoutSecrets() {
        enableAuth();
        apply(new AuthChange.AddUser("ann", "s3cret-hash").onBehalfOf(ROOT));
        apply(new AuthChange.ChangePassword("ann", "s3cret-too").onBehalfOf(ROOT));
        apply(new AuthChange.AddRole("readers").onBehalfOf(ROOT));
        var range = new KeyRange(Bytes.utf8("app/"), Bytes.utf8("app0"));
        apply(new AuthChange.GrantPermission("readers", new RangePermission(Access.READ, range)).onBehalfOf(ROOT));
        apply(new MembershipChange.Add(0xab, List.of("http://a:1"), true, 1).onBehalfOf(ROOT));
        apply(new Command.RaiseAlarm(new MemberAlarm(7, MemberAlarm.Kind.NO_SPACE)).onBehalfOf(ROOT));
        apply(new Command.RecordAudit(new AuditAction("leader.move", "to member 8", "")).onBehalfOf(ROOT));
        assertThat(told())
                .containsExactly(
                        "root user.add ann ",
                        "root user.password ann ",
                        "root role.add readers ",
                        "root role.grant readers read \"app/\" to before \"app0\"",
                        "root member.add member ab as a learner, at http://a:1",
                        "root alarm.raise member 7 NO_SPACE",
                        "root leader.move to member 8 ");
        assertThat(records().values()).allSatisfy(each -> {
            assertThat(each.origin()).isEqualTo(TRACE);
            assertThat(each.toString()).doesNotContain("s3cret");
        });
    }

    @Test
    void refusedChangesAreNotRecorded() {
        enableAuth();
        apply(new AuthChange.AddUser("ann", "hash").onBehalfOf(ROOT));
        apply(new AuthChange.AddUser("ann", "hash").onBehalfOf(ROOT));
        apply(new AuthChange.AddUser("bob", "hash").onBehalfOf(Caller.of("ann").withOrigin(TRACE)));
        apply(new AuthChange.AddUser("bob", "hash").onBehalfOf(Caller.ANONYMOUS.withOrigin(TRACE)));
        apply(new Command.RecordAudit(new AuditAction("leader.move", "", ""))
                .onBehalfOf(Caller.of("ann").withOrigin(TRACE)));
        assertThat(told()).containsExactly("root user.add ann ");
        assertThat(store.auth().user("bob")).isNull();
    }

    @Test
    void changesOfDataAndPublicationsAreNotRecorded() {
        apply(StoreFixture.putOf("k", "v").onBehalfOf(ROOT));
        apply(Command.GrantLease.ofSeconds(9, 60).onBehalfOf(ROOT));
        apply(new MembershipChange.Publish(7, "m", List.of(), List.of(), "d", 5).onBehalfOf(ROOT));
        apply(new Command.Compact(2));
        assertThat(records()).isEmpty();
    }

    @Test
    void recordsDoNotChangeTheRevision() {
        apply(StoreFixture.putOf("k", "v"));
        long before = store.revision();
        apply(new AuthChange.AddRole("r").onBehalfOf(Caller.ANONYMOUS.withOrigin(TRACE)));
        assertThat(records()).hasSize(1);
        assertThat(store.revision()).isEqualTo(before);
    }

    @Test
    void theOldestAreDeletedAndNumbersContinueAfterARestart() {
        int more = 3;
        for (int i = 1; i <= AuditLogReader.RECORDS_MAX + more; i++) {
            AuthChange command = i % 2 == 1 ? new AuthChange.AddRole("r") : new AuthChange.DeleteRole("r");
            apply(command.onBehalfOf(Caller.ANONYMOUS.withOrigin(TRACE)));
        }
        assertThat(records()).hasSize(AuditLogReader.RECORDS_MAX);
        assertThat(records().firstKey()).isEqualTo(more + 1L);
        store.flush();
        store.close();
        store = Store.open(home.open());
        apply(new AuthChange.AddRole("last").onBehalfOf(Caller.ANONYMOUS.withOrigin(TRACE)));
        assertThat(records().firstKey()).isEqualTo(more + 2L);
        assertThat(records().lastEntry().getKey()).isEqualTo(AuditLogReader.RECORDS_MAX + more + 1L);
        assertThat(records().lastEntry().getValue().action().subject()).isEqualTo("last");
    }

    @Test
    void recordsArePartOfTheStateHash() {
        Store other = Store.open(new MemoryDirectory().open());
        var command = new AuthChange.AddRole("r");
        store.apply(1, 1, List.of(command.onBehalfOf(Caller.ANONYMOUS.withOrigin(TRACE))));
        other.apply(1, 1, List.of(command.onBehalfOf(Caller.ANONYMOUS.withOrigin(new RequestOrigin(1, 7, "")))));
        assertThat(store.stateHash()).isNotEqualTo(other.stateHash());
    }

    @Test
    void snapshotAndImportIncludeTheAuditLog() throws IOException {
        apply(new AuthChange.AddRole("one").onBehalfOf(Caller.ANONYMOUS.withOrigin(TRACE)));
        var target = new MemoryDirectory();
        var engine = target.open();
        var into = new StoreImporter(engine);
        try (StoreSnapshot storeSnapshot = store.snapshot()) {
            apply(new AuthChange.AddRole("later").onBehalfOf(Caller.ANONYMOUS.withOrigin(TRACE)));
            storeSnapshot.audit((place, record) -> into.audit(place, AuditRecord.decode(record)));
        }
        into.finish(1, 5, 1, -1, new byte[0]);
        store = Store.open(engine);
        index = 5;
        apply(new AuthChange.AddRole("two").onBehalfOf(Caller.ANONYMOUS.withOrigin(TRACE)));
        assertThat(told()).containsExactly(" role.add one ", " role.add two ");
    }

    @Test
    void longNamesAreCut() {
        apply(new AuthChange.AddRole("x".repeat(5_000)).onBehalfOf(Caller.ANONYMOUS.withOrigin(TRACE)));
        assertThat(records().get(1L).action().subject()).hasSize(1024).endsWith("…");
    }

    @Test
    void aUserDisplacesOnlyItsOwnRecordsAlsoAfterARestart() {
        apply(new AuthChange.AddRole("of root").onBehalfOf(ROOT));
        Command flood = new Command.RecordAudit(new AuditAction("consumer-group.save", "eve", ""))
                .onBehalfOf(Caller.of("eve").withOrigin(TRACE));

        store.apply(1, ++index, Collections.nCopies(AuditLogReader.RECORDS_MAX, flood));
        store.publish();
        store.flush();
        store.close();
        store = Store.open(home.open());
        apply(flood);

        assertThat(records().keySet()).hasSize(AuditLogReader.RECORDS_MAX).startsWith(1L, 4L);
        assertThat(records().lastKey()).isEqualTo(AuditLogReader.RECORDS_MAX + 2L);
    }
}
