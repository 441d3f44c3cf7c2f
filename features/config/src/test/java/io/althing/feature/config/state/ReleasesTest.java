package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigFixture.ORDERS;
import static io.althing.feature.config.state.ConfigFixture.properties;
import static io.althing.feature.config.state.ConfigFixture.publish;
import static io.althing.feature.config.state.ConfigFixture.save;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.feature.config.state.model.ReleaseKind;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.platform.state.Row;
import io.althing.store.command.Command;
import io.althing.store.watch.StoreWatcher;
import io.althing.store.watch.StoreWatcher.PollResult;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReleasesTest {
    private final ConfigFixture config = new ConfigFixture();

    @Test
    void aClientReadsWhatWasPublishedAndSeesTheNextRelease() {
        long first = config.done(publish(ORDERS, "timeout=1"));
        var before = config.reader().read(ORDERS, ConfigClient.NONE);
        assertThat(before.release().revision()).isEqualTo(first);
        assertThat(before.revision()).isEqualTo(first);
        List<StoreWatcher> watchers = config.reader().changes(ORDERS, ConfigClient.NONE).stream()
                .map(range -> config.store
                        .watches(ConfigModule.NUMBER)
                        .open(range, config.store.revision() + 1, true, true, false, () -> {}))
                .toList();
        assertThat(watchers).allMatch(each -> each.poll(1_000) instanceof PollResult.NoEvents);

        config.done(publish(NamespaceId.of("payments", "application"), "timeout=9"));
        assertThat(watchers).allMatch(each -> each.poll(1_000) instanceof PollResult.NoEvents);

        config.done(publish(ORDERS, "timeout=2"));
        assertThat(watchers).anyMatch(each -> each.poll(1_000) instanceof PollResult.Events);
        var after = config.reader().read(ORDERS, ConfigClient.NONE);
        assertThat(after.file().text()).isEqualTo("timeout=2");
        assertThat(after.version()).isNotEqualTo(before.version());
        assertThat(after.revision()).isGreaterThan(before.revision());
    }

    @Test
    void severalNamespacesAreReleasedInOneRevisionOrNotAtAll() {
        var payments = NamespaceId.of("payments", "application");
        long revision = config.done(publish(ORDERS, "a=1"), publish(payments, "a=1"));
        assertThat(config.reader().current(ORDERS).release()).isEqualTo(revision);
        assertThat(config.reader().current(payments).release()).isEqualTo(revision);

        var outdated = new ConfigOperation.Publish(payments, properties("a=2"), revision - 1, 0);
        assertThat(config.refusal(publish(ORDERS, "a=2"), outdated)).isEqualTo(ConfigRefusal.CHANGED);
        assertThat(config.text(ORDERS)).isEqualTo("a=1");
        assertThat(config.refusal(publish(ORDERS, "a=2"), publish(ORDERS, "a=3")))
                .isEqualTo(ConfigRefusal.RELEASED_TWICE);
    }

    @Test
    void aRollbackReleasesAnEarlierFileAgain() {
        long first = config.done(publish(ORDERS, "a=1"));
        long second = config.done(publish(ORDERS, "a=2"));
        long third = config.done(new ConfigOperation.RollBack(ORDERS, first, second));
        assertThat(config.text(ORDERS)).isEqualTo("a=1");
        var history = config.reader().history(ORDERS, Long.MAX_VALUE, 10);
        assertThat(history).extracting(each -> each.revision()).containsExactly(third, second, first);
        assertThat(history.getFirst().kind()).isEqualTo(ReleaseKind.ROLLBACK);
        assertThat(history.getFirst().source()).isEqualTo(first);
        assertThat(config.reader().history(ORDERS, second, 10)).hasSize(1);

        config.done(new ConfigOperation.Remove(ORDERS, third));
        assertThat(config.reader().read(ORDERS, ConfigClient.NONE)).isNull();
        assertThat(config.reader().history(ORDERS, Long.MAX_VALUE, 10)).hasSize(4);
    }

    @Test
    void theHistoryHasAsManyReleasesAsTheSettingsSay() {
        config.done(new ConfigOperation.PutSettings(ORDERS, new NamespaceSettings("", false, null, 0, 2, ""), 0));
        for (int i = 0; i < 5; i++) {
            config.done(publish(ORDERS, "a=" + i));
        }
        assertThat(config.reader().history(ORDERS, Long.MAX_VALUE, 10))
                .extracting(each -> each.file().text())
                .containsExactly("a=4", "a=3");
    }

    @Test
    void clientsOfAClusterGetItsFileOrElseThatOfTheDefaultCluster() {
        var east = ORDERS.inCluster("east");
        config.done(publish(ORDERS, "a=1"));
        assertThat(config.text(east)).isEqualTo("a=1");
        config.done(publish(east, "a=2"));
        assertThat(config.text(east)).isEqualTo("a=2");
        assertThat(config.text(ORDERS)).isEqualTo("a=1");
        var inEast = new ConfigClient("orders-1", "", "east", Collections.emptySortedSet());
        assertThat(config.text(ORDERS.inCluster("west"), inEast)).isEqualTo("a=2");
    }

    @Test
    void itemsAreInheritedFromTheParentAndFromPublicNamespaces() {
        var common = NamespaceId.of("platform", "common");
        config.done(publish(common, "a=1\nb=1"));
        config.done(new ConfigOperation.PutSettings(common, new NamespaceSettings("", true, null, 0, 0, ""), 0));
        var own = NamespaceId.of("orders", "common");
        assertThat(config.text(own)).isEqualTo("a=1\nb=1");
        config.done(publish(own, "# ours\nb=2"));
        assertThat(config.text(own)).isEqualTo("# ours\nb=2\na=1\n");

        long revision = config.reader().revision(ORDERS, ConfigClient.NONE);
        config.done(new ConfigOperation.PutSettings(ORDERS, new NamespaceSettings("", false, own, 0, 0, ""), 0));
        assertThat(config.reader().revision(ORDERS, ConfigClient.NONE)).isGreaterThan(revision);
        assertThat(config.text(ORDERS)).isEqualTo("# ours\nb=2\na=1\n");
        assertThat(config.refusal(new ConfigOperation.PutSettings(
                        own, new NamespaceSettings("", true, null, 0, 0, ""), ConfigOperation.ANY)))
                .isEqualTo(ConfigRefusal.PUBLIC_NAME_TAKEN);
    }

    @Test
    void aFileThatIsNotPropertiesIsKeptAsItIs() {
        var file = new NamespaceFile(FileFormat.YAML, "a: [1,\r\n  2]");
        config.done(new ConfigOperation.Publish(ORDERS, file, 0, 0));
        assertThat(config.reader().read(ORDERS, ConfigClient.NONE).file()).isEqualTo(file);
        assertThat(config.refusal(publish(ORDERS, "a=\\u12"))).isEqualTo(ConfigRefusal.MALFORMED);
    }

    @Test
    void namespacesAreListedPageByPage() {
        var other = NamespaceId.of("payments", "application");
        config.done(publish(ORDERS, "a=1"), save(other, "a=1", 0));
        var first = config.reader().page(List.of(), "", 1, _ -> true);
        assertThat(first.rows()).extracting(Row::key).containsExactly(ORDERS);
        assertThat(config.reader().page(List.of(), first.token(), 9, _ -> true).rows())
                .extracting(Row::key)
                .containsExactly(other);
        assertThat(config.reader().namespaces(List.of("default", "payments"))).containsExactly(other);
    }

    @Test
    void whatIsBeyondALimitIsNotProposed() {
        var parent = new NamespaceSettings("", false, NamespaceId.of("a/b", "c"), 0, 0, "");
        for (var request : List.of(
                config.request(0, publish(NamespaceId.of("", "application"), "a=1")),
                config.request(0, publish(ORDERS, "a".repeat(NamespaceFile.TEXT_LENGTH_MAX + 1))),
                config.request(0, ConfigFixture.canary(ORDERS, "a=1", ConfigFixture.percent(101), 0, 0)),
                config.request(0, ConfigFixture.canary(ORDERS, "a=1", ConfigFixture.percent(1), -1, 0)),
                config.request(0, config.report(ORDERS, "a\nb", 1, ReportStatus.SENT, 1)),
                config.request(0, new ConfigOperation.PutSettings(ORDERS, parent, 0)),
                config.request(
                        0,
                        new ConfigOperation.PutSettings(ORDERS, new NamespaceSettings("", false, null, -1, 0, ""), 0)),
                new ConfigRequest("ann", "a".repeat(4_097), 0, List.of()))) {
            assertThatIllegalArgumentException().isThrownBy(() -> ConfigModule.MACHINE.command(request));
        }
    }

    @Test
    void aNamespaceWithoutSettingsKeepsAThousandReleases() {
        long first = config.done(publish(ORDERS, "a=first"));
        long second = config.done(publish(ORDERS, "a=second"));
        config.apply(Collections.<Command>nCopies(
                999, ConfigModule.MACHINE.command(config.request(0, publish(ORDERS, "a=1")))));
        assertThat(config.reader().release(ORDERS, first)).isNull();
        assertThat(config.reader().release(ORDERS, second)).isNotNull();
    }
}
