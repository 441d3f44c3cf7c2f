package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.SCHEDULED;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.MessagingFeature;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.state.TeamRestore;
import io.althing.platform.team.TeamNames;
import io.althing.platform.team.TeamPart.StoredRow;
import io.althing.platform.team.TeamTables;
import io.althing.store.auth.Team;
import io.althing.store.command.AuthChange;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import org.junit.jupiter.api.Test;

class MessagingRestoreTest {
    private static final Team TEAM = new Team(MessagingFixture.TOPIC);
    private static final long HOUR_MILLIS = 3_600_000;

    @Test
    void aDelayIsNotShortenedInAClusterThatWasStoppedForLessTime() {
        MessagingFixture source = cluster();
        MessagingFixture target = cluster();
        source.runDueAfter(0, HOUR_MILLIS);
        target.runDueAfter(HOUR_MILLIS, 0);
        var messages = List.of(MessagingFixture.message("reminder", ""));
        source.done(new MessagingOperation.Publish(MessagingFixture.TOPIC, messages, "", 0, 0).after(60_000));

        restoreDelayedMessages(source, target);

        target.runDueAfter(59_999, 0);
        assertThat(target.drain()).isEmpty();
        target.runDueAfter(1, 0);
        assertThat(target.drain()).hasSize(1);
    }

    private static MessagingFixture cluster() {
        MessagingFixture cluster = MessagingFixture.of(TopicType.ANY);
        cluster.raiseFeatureLevel();
        cluster.runDueAfter(0, 0);
        return cluster;
    }

    private static void restoreDelayedMessages(MessagingFixture source, MessagingFixture target) {
        var feature = new MessagingFeature();
        var tables = new TeamTables(
                target.module,
                TeamNames.of("The topic of the fixture.").own("topic/{team}"),
                feature.teamRows(target.module),
                MessagingRestore.RULES);
        tables.install();
        List<StoredRow> rows = MessagingRestore.RULES.inOrder(List.of()).stream()
                .filter(rule -> rule.table() == SCHEDULED)
                .map(rule -> exportFirstRow(rule, source.store.keys(MessagingModule.NUMBER)))
                .toList();
        target.apply(new AuthChange.AddRole(TEAM.frozenRole()));
        var result = target.apply(tables.command(TEAM, "messaging/scheduled", false, rows));
        assertThat(target.reader().scheduled()).as("after %s", result).isOne();
    }

    private static <K, V> StoredRow exportFirstRow(TeamRestore.Rule<K, V> rule, KeyspaceView keys) {
        var row = rule.table().all().first(keys);
        return new StoredRow(
                rule.table().bytesOf(row.key()),
                rule.table().encode(rule.exported().apply(keys, row)));
    }
}
