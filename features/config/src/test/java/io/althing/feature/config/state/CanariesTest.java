package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigFixture.ORDERS;
import static io.althing.feature.config.state.ConfigFixture.canary;
import static io.althing.feature.config.state.ConfigFixture.client;
import static io.althing.feature.config.state.ConfigFixture.ip;
import static io.althing.feature.config.state.ConfigFixture.percent;
import static io.althing.feature.config.state.ConfigFixture.publish;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.config.state.model.CanaryRule;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CanariesTest {
    private static final String TESTER = "10.0.0.7";

    private final ConfigFixture config = new ConfigFixture();

    @Test
    void onlyClientsThatMatchGetACanaryUntilItIsPromoted() {
        config.done(publish(ORDERS, "a=1"));
        config.done(canary(ORDERS, "a=2", ip(TESTER), 0, 0));
        assertThat(config.text(ORDERS, client("one", TESTER))).isEqualTo("a=2");
        assertThat(config.text(ORDERS, client("two", "10.0.0.8"))).isEqualTo("a=1");
        assertThat(config.text(ORDERS)).isEqualTo("a=1");
        config.done(new ConfigOperation.EndCanary(ORDERS, "canary", true));
        assertThat(config.text(ORDERS)).isEqualTo("a=2");
    }

    @Test
    void aLaterReleaseReachesTheClientsOfACanaryToo() {
        config.done(publish(ORDERS, "# limits\na=1\nb=1\nc=1\n"));
        config.done(canary(ORDERS, "a=2\nb=1\n", ip(TESTER), 0, 0));
        var before = config.reader().read(ORDERS, client("one", TESTER));
        config.done(publish(ORDERS, "# limits\na=1\nb=9\nc=1\n"));
        var after = config.reader().read(ORDERS, client("one", TESTER));
        assertThat(after.file().text()).isEqualTo("# limits\na=2\nb=9\n");
        assertThat(after.version()).isNotEqualTo(before.version());
        config.done(new ConfigOperation.EndCanary(ORDERS, "canary", true));
        assertThat(config.text(ORDERS)).isEqualTo("# limits\na=2\nb=9\n");
    }

    @Test
    void theFirstReleaseReachesAnOlderCanaryAndSurvivesItsPromotion() {
        config.done(canary(ORDERS, "a=2\n", ip(TESTER), 0, 0));
        config.done(publish(ORDERS, "a=1\nb=1\n"));
        assertThat(config.text(ORDERS, client("one", TESTER)))
                .as("below level 3")
                .isEqualTo("a=2\n");

        config.apply(new Command.RaiseFeatureLevel(FeatureLevel.THIRD));
        assertThat(config.text(ORDERS, client("one", TESTER))).isEqualTo("a=2\nb=1\n");
        config.done(new ConfigOperation.EndCanary(ORDERS, "canary", true));
        assertThat(config.text(ORDERS)).isEqualTo("a=2\nb=1\n");
    }

    @Test
    void aWholeCanaryIgnoresLaterReleasesFromTheThirdLevelOn() {
        var file = new NamespaceFile(FileFormat.PROPERTIES, "a=2\n").wholeFor("canary");
        config.done(publish(ORDERS, "a=1\n"));
        config.done(ConfigOperation.StartCanary.manual(ORDERS, "canary", file, ip(TESTER)));
        config.done(publish(ORDERS, "a=1\nb=1\n"));
        assertThat(config.text(ORDERS, client("one", TESTER))).isEqualTo("a=2\nb=1\n");

        config.apply(new Command.RaiseFeatureLevel(FeatureLevel.THIRD));
        assertThat(config.text(ORDERS, client("one", TESTER))).isEqualTo("a=2\n");
        config.done(new ConfigOperation.EndCanary(ORDERS, "canary", true));
        assertThat(config.reader().read(ORDERS, client("one", TESTER)).file()).isEqualTo(file.withoutWholeLabel());
    }

    @Test
    void aLaterReleaseCanHaveUnusualLines() {
        config.done(publish(ORDERS, "a=1"));
        config.done(canary(ORDERS, "a=2", ip(TESTER), 0, 0));
        config.done(publish(ORDERS, "#\rb=\\u00\\\n41"));
        config.done(new ConfigOperation.EndCanary(ORDERS, "canary", true));
        assertThat(config.text(ORDERS)).isEqualTo("a=2\nb=A\n");
    }

    @Test
    void aCanaryThatBecomesTooLongHasNoEffect() {
        String half = "x".repeat(NamespaceFile.TEXT_LENGTH_MAX / 2);
        config.done(publish(ORDERS, "a=1"));
        long release = config.done(canary(ORDERS, "a=2\nb=" + half, ip(TESTER), 0, 8_000));
        config.done(config.report(ORDERS, "orders-1", release, ReportStatus.APPLIED, config.grantLease(1)));
        config.done(publish(ORDERS, "c=" + half));
        assertThat(config.text(ORDERS, client("one", TESTER))).isEqualTo("c=" + half);
        assertThat(config.refusal(new ConfigOperation.EndCanary(ORDERS, "canary", true)))
                .isEqualTo(ConfigRefusal.TOO_LONG);
        config.nowMillis = 9_000;
        config.done(new ConfigOperation.RunDue());
        assertThat(config.reader().current(ORDERS).canary("canary").isHalted()).isTrue();
    }

    @Test
    void aShareOfTheClientsGetsACanaryAndKeepsItAsTheShareGrows() {
        config.done(publish(ORDERS, "a=1"));
        config.done(canary(ORDERS, "a=2", percent(10), 0, 0));
        var chosen = IntStream.range(0, 1_000)
                .mapToObj(i -> client("orders-" + i, ""))
                .filter(each -> config.text(ORDERS, each).equals("a=2"))
                .toList();
        assertThat(chosen).hasSizeBetween(70, 130);
        config.done(new ConfigOperation.ChangeCanaryRule(ORDERS, "canary", percent(20)));
        assertThat(chosen).allMatch(each -> config.text(ORDERS, each).equals("a=2"));
    }

    @Test
    void aCanaryAtTenPercentIsHaltedWhenItsClientsFail() {
        config.done(publish(ORDERS, "a=1"));
        long release = config.done(canary(ORDERS, "a=2", percent(10), 2, 8_000));
        var chosen = IntStream.range(0, 100)
                .mapToObj(i -> "orders-" + i)
                .filter(id -> config.text(ORDERS, client(id, "")).equals("a=2"))
                .toList();
        long lease = config.grantLease(1);
        config.done(config.report(ORDERS, chosen.get(0), release, ReportStatus.REFUSED, lease));
        config.done(config.report(ORDERS, chosen.get(0), release, ReportStatus.REFUSED, lease));
        assertThat(config.text(ORDERS, client(chosen.get(0), ""))).isEqualTo("a=2");
        config.done(config.report(ORDERS, chosen.get(1), release, ReportStatus.UNHEALTHY, lease));
        assertThat(chosen).allMatch(id -> config.text(ORDERS, client(id, "")).equals("a=1"));
        assertThat(config.reader().current(ORDERS).canary("canary").haltReason())
                .isEqualTo("2 clients failed, the last one was " + chosen.get(1) + ": a message");
    }

    @Test
    void aCanaryThatWorksIsPromotedWhenItsTimeHasCome() {
        config.done(publish(ORDERS, "a=1"));
        long release = config.done(canary(ORDERS, "a=2", percent(50), 1, 8_000));
        config.done(config.report(ORDERS, "orders-1", release, ReportStatus.APPLIED, config.grantLease(1)));
        config.nowMillis = 9_000;
        config.done(new ConfigOperation.RunDue());
        assertThat(config.text(ORDERS)).isEqualTo("a=2");
        assertThat(config.reader().current(ORDERS).canaries()).isEmpty();
    }

    @Test
    void aCanaryThatNoClientHasAppliedIsNotPromoted() {
        config.done(publish(ORDERS, "a=1"));
        config.done(canary(ORDERS, "a=2", percent(50), 1, 8_000));
        config.nowMillis = 9_000;
        config.done(new ConfigOperation.RunDue());
        assertThat(config.text(ORDERS)).isEqualTo("a=1");
        assertThat(config.reader().current(ORDERS).canary("canary").isHalted()).isTrue();
    }

    @Test
    void aCanaryForAZoneReachesNoOther() {
        var rule = new CanaryRule(new TreeSet<>(), new TreeSet<>(), new TreeSet<>(List.of("east")), 100);
        config.done(publish(ORDERS, "a=1"));
        config.done(canary(ORDERS, "a=2", rule, 0, 0));
        assertThat(config.text(ORDERS, new ConfigClient("one", "", "east", new TreeSet<>())))
                .isEqualTo("a=2");
        assertThat(config.text(ORDERS, new ConfigClient("two", "", "west", new TreeSet<>())))
                .isEqualTo("a=1");
    }
}
