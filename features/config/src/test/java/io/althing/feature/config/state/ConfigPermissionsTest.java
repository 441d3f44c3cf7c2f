package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigFixture.ORDERS;
import static io.althing.feature.config.state.ConfigFixture.canary;
import static io.althing.feature.config.state.ConfigFixture.percent;
import static io.althing.feature.config.state.ConfigFixture.publish;
import static io.althing.feature.config.state.ConfigFixture.save;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.config.state.model.DataKey;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.command.AuthChange;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// With authentication on.
class ConfigPermissionsTest {
    private static final String NONE = "root only";

    private final ConfigFixture config = new ConfigFixture();

    @BeforeEach
    void turnAuthenticationOn() {
        config.done(publish(ORDERS, "a=1"));
        config.apply(new AuthChange.AddUser("root", ""));
        config.apply(new AuthChange.GrantRole("root", "root"));
        for (ConfigPermission permission : ConfigPermission.values()) {
            for (Access access : List.of(Access.READ, Access.WRITE)) {
                String user = access + " " + permission;
                config.apply(new AuthChange.AddUser(user, ""));
                config.apply(new AuthChange.AddRole(user));
                config.apply(new AuthChange.GrantRole(user, user));
                config.apply(new AuthChange.GrantPermission(
                        user, new RangePermission(access, KeyRange.single(permission.key(ORDERS)))));
            }
        }
        config.apply(new AuthChange.Enable(Bytes.utf8("key")));
    }

    private boolean isAllowed(String user, ConfigOperation operation) {
        var request = new ConfigRequest(user, "", 0, List.of(operation));
        return config.apply(ConfigModule.MACHINE.command(Caller.of(user), request))
                instanceof CommandResult.ModuleResult;
    }

    /// Each user has one permission. Whether the operation is possible does not matter.
    @Test
    void eachOperationNeedsOnePermission() {
        Map<ConfigOperation, String> needed = new LinkedHashMap<>();
        needed.put(publish(ORDERS, "a=2"), "WRITE RELEASES");
        needed.put(new ConfigOperation.RollBack(ORDERS, 7, 0), "WRITE RELEASES");
        needed.put(new ConfigOperation.Remove(ORDERS, 7), "WRITE RELEASES");
        needed.put(new ConfigOperation.ReleaseDraft(ORDERS, 7, 0, 0), "WRITE RELEASES");
        needed.put(canary(ORDERS, "a=3", percent(1), 0, 0), "WRITE RELEASES");
        needed.put(new ConfigOperation.ChangeCanaryRule(ORDERS, "canary", percent(2)), "WRITE RELEASES");
        needed.put(new ConfigOperation.EndCanary(ORDERS, "canary", false), "WRITE RELEASES");
        needed.put(save(ORDERS, "a=4", 0), "WRITE DRAFT");
        needed.put(new ConfigOperation.DeleteDraft(ORDERS, 7), "WRITE DRAFT");
        needed.put(new ConfigOperation.ReviewDraft(ORDERS, 7, true), "WRITE REVIEW");
        needed.put(config.report(ORDERS, "one", 7, ReportStatus.APPLIED, 1), "READ RELEASES");
        needed.put(
                new ConfigOperation.PutSettings(ORDERS, NamespaceSettings.DEFAULT, ConfigOperation.ANY),
                "WRITE SETTINGS");
        needed.put(new ConfigOperation.PutDataKey(ORDERS, new DataKey(1, "", Bytes.EMPTY), 0), NONE);
        needed.put(new ConfigOperation.CopyNamespaces(List.of(), true), NONE);
        needed.put(new ConfigOperation.RunDue(), NONE);
        needed.put(new ConfigOperation.DeleteEmpty(0), NONE);
        needed.forEach((operation, permission) -> {
            var allowed = new ArrayList<String>();
            for (ConfigPermission each : ConfigPermission.values()) {
                for (Access access : List.of(Access.READ, Access.WRITE)) {
                    if (isAllowed(access + " " + each, operation)) {
                        allowed.add(access + " " + each);
                    }
                }
            }
            assertThat(allowed)
                    .as(operation.toString())
                    .isEqualTo(permission.equals(NONE) ? List.of() : List.of(permission));
            assertThat(isAllowed("root", operation)).isTrue();
        });
    }

    private void grant(String user, Access access, KeyRange range) {
        var change = new AuthChange.GrantPermission(user, new RangePermission(access, range));
        config.apply(change.onBehalfOf(Caller.of("root")));
    }

    @Test
    void aNamespaceInheritsOnlyWhatItsEditorMayRead() {
        var payments = NamespaceId.of("payments", "application");
        var inherits = new ConfigOperation.PutSettings(
                ORDERS, new NamespaceSettings("", false, payments, 0, 0, ""), ConfigOperation.ANY);
        String editor = "WRITE SETTINGS";
        assertThat(isAllowed(editor, inherits)).isFalse();
        grant(editor, Access.READ, KeyRange.single(ConfigPermission.RELEASES.key(payments)));
        assertThat(isAllowed(editor, inherits)).as("other clusters").isFalse();
        grant(editor, Access.READ, KeyRange.prefix(Bytes.utf8("config/default/payments/default/")));
        assertThat(isAllowed(editor, inherits)).isTrue();
    }

    @Test
    void aPublicNamespaceNeedsThePermissionForAllApplications() {
        var isPublic = new ConfigOperation.PutSettings(
                ORDERS, new NamespaceSettings("", true, null, 0, 0, ""), ConfigOperation.ANY);
        String editor = "WRITE SETTINGS";
        assertThat(isAllowed(editor, isPublic)).isFalse();
        grant(editor, Access.WRITE, KeyRange.prefix(Bytes.utf8("config-settings/default/")));
        assertThat(isAllowed(editor, isPublic)).isTrue();
    }

    @Test
    void theAuditLogHasReleasesWithoutTheirContent() {
        var caller = Caller.of("root").withOrigin(new RequestOrigin(7, 1, "10.0.0.1"));
        config.apply(ConfigModule.MACHINE.command(
                caller, new ConfigRequest("root", "larger pool", 0, List.of(publish(ORDERS, "password=x")))));
        var records = new ArrayList<String>();
        config.store.auditLog().read(0, (_, record) -> records.add(record.toString()));
        assertThat(records)
                .last()
                .asString()
                .contains("config.release", ORDERS.path(), "larger pool", "root")
                .doesNotContain("password");
    }
}
