package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigFixture.ORDERS;
import static io.althing.feature.config.state.ConfigFixture.client;
import static io.althing.feature.config.state.ConfigFixture.ip;
import static io.althing.feature.config.state.ConfigFixture.properties;
import static io.althing.feature.config.state.ConfigFixture.publish;
import static io.althing.feature.config.state.ConfigFixture.save;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;

class DraftsTest {
    private static final String TESTER = "10.0.0.7";

    private final ConfigFixture config = new ConfigFixture();

    private ConfigOperation.ReleaseDraft release(long atMillis) {
        return new ConfigOperation.ReleaseDraft(
                ORDERS,
                config.draft(ORDERS).revision(),
                atMillis,
                config.reader().settingsRevision(ORDERS));
    }

    @Test
    void aDraftIsReleasedOnceItIsApprovedByAnotherUser() {
        config.done(new ConfigOperation.PutSettings(ORDERS, new NamespaceSettings("", false, null, 1, 0, ""), 0));
        assertThat(config.refusal(publish(ORDERS, "a=1"))).isEqualTo(ConfigRefusal.NOT_APPROVED);
        long draft = config.done(save(ORDERS, "a=1", 0));
        var approve = new ConfigOperation.ReviewDraft(ORDERS, draft, true);
        assertThat(config.refusal(approve)).isEqualTo(ConfigRefusal.OWN_DRAFT);
        assertThat(config.refusal(release(0))).isEqualTo(ConfigRefusal.NOT_APPROVED);

        config.user = "";
        assertThat(config.refusal(approve)).isEqualTo(ConfigRefusal.NO_USER);
        config.user = "bob";
        config.done(approve);
        config.done(release(0));
        assertThat(config.text(ORDERS)).isEqualTo("a=1");
        assertThat(config.reader().draft(ORDERS)).isNull();
        assertThat(config.reader().history(ORDERS, Long.MAX_VALUE, 1).getFirst().authors())
                .containsExactly("ann");
    }

    /// A member of 1.1 compares the label of a whole canary too, and all members must decide alike.
    @Test
    void aWholeCanaryMatchesAnApprovedDraftFromTheThirdLevelOn() {
        config.done(new ConfigOperation.PutSettings(ORDERS, new NamespaceSettings("", false, null, 1, 0, ""), 0));
        long draft = config.done(save(ORDERS, "a=1", 0));
        config.user = "bob";
        config.done(new ConfigOperation.ReviewDraft(ORDERS, draft, true));
        assertThat(config.refusal(wholeCanary("a=1"))).isEqualTo(ConfigRefusal.NOT_APPROVED);

        config.apply(new Command.RaiseFeatureLevel(FeatureLevel.THIRD));
        assertThat(config.refusal(wholeCanary("a=2"))).isEqualTo(ConfigRefusal.NOT_APPROVED);
        config.done(wholeCanary("a=1"));
        assertThat(config.text(ORDERS, client("one", TESTER))).isEqualTo("a=1");
    }

    private static ConfigOperation wholeCanary(String text) {
        return ConfigOperation.StartCanary.manual(
                ORDERS, "beta", properties(text).wholeFor("beta"), ip(TESTER));
    }

    @Test
    void anEditNeedsNewApprovalsAndItsAuthorsCannotApprove() {
        config.done(new ConfigOperation.PutSettings(ORDERS, new NamespaceSettings("", false, null, 1, 0, ""), 0));
        long draft = config.done(save(ORDERS, "a=1", 0));
        config.user = "bob";
        config.done(new ConfigOperation.ReviewDraft(ORDERS, draft, true));
        long edited = config.done(new ConfigOperation.SaveDraft(ORDERS, properties("a=2"), 0, draft));
        assertThat(config.refusal(release(0))).isEqualTo(ConfigRefusal.NOT_APPROVED);
        config.user = "ann";
        assertThat(config.refusal(new ConfigOperation.ReviewDraft(ORDERS, edited, true)))
                .isEqualTo(ConfigRefusal.OWN_DRAFT);
    }

    @Test
    void aSecondEditorLosesNoChange() {
        long base = config.done(publish(ORDERS, "a=1"));
        config.done(new ConfigOperation.SaveDraft(ORDERS, properties("a=2"), base, 0));
        assertThat(config.refusal(new ConfigOperation.SaveDraft(ORDERS, properties("a=3"), base, 0)))
                .isEqualTo(ConfigRefusal.CHANGED);
        config.done(publish(ORDERS, "a=4"));
        assertThat(config.refusal(release(0))).isEqualTo(ConfigRefusal.OUTDATED_DRAFT);
    }

    @Test
    void aScheduledDraftIsReleasedWhenItsTimeHasCome() {
        config.done(save(ORDERS, "a=1", 0));
        config.done(release(5_000));
        assertThat(config.reader().nextDueMillis()).isEqualTo(5_000);
        config.nowMillis = 4_999;
        config.done(new ConfigOperation.RunDue());
        assertThat(config.text(ORDERS)).isEmpty();
        config.nowMillis = 5_000;
        config.done(new ConfigOperation.RunDue());
        assertThat(config.text(ORDERS)).isEqualTo("a=1");
        assertThat(config.reader().nextDueMillis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aScheduledReleaseStaysChargedToItsUser() {
        var everything = new RangePermission(RangePermission.Access.READ_WRITE, KeyRange.prefix(Bytes.EMPTY));
        List.of(
                        new AuthChange.AddRole("ann"),
                        new AuthChange.GrantPermission("ann", everything),
                        new AuthChange.AddUser("ann", ""),
                        new AuthChange.GrantRole("ann", "ann"),
                        new AuthChange.AddUser("root", ""),
                        new AuthChange.GrantRole("root", "root"),
                        new AuthChange.Enable(Bytes.utf8("key")))
                .forEach(config::apply);
        as("ann", save(ORDERS, "a=" + "x".repeat(50_000), 0));
        as("ann", release(5_000));

        config.nowMillis = 5_000;
        as("root", new ConfigOperation.RunDue());

        assertThat(config.text(ORDERS)).startsWith("a=x");
        assertThat(config.store.account(User.account("ann")).storedBytes).isGreaterThan(50_000);
    }

    private void as(String user, ConfigOperation operation) {
        config.apply(ConfigModule.MACHINE.command(Caller.of(user), config.request(0, operation)));
    }

    @Test
    void aScheduledDraftThatIsOutdatedStaysWithTheReason() {
        config.done(save(ORDERS, "a=1", 0));
        config.done(release(5_000));
        config.done(publish(ORDERS, "a=2"));
        config.nowMillis = 5_000;
        config.done(new ConfigOperation.RunDue());
        assertThat(config.text(ORDERS)).isEqualTo("a=2");
        assertThat(config.draft(ORDERS).problem()).isEqualTo(ConfigRefusal.OUTDATED_DRAFT.name());
    }
}
