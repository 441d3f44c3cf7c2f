package io.althing.cli.diagnostics;

import io.althing.cli.terminal.EscapedText;
import io.althing.client.admin.Access;
import io.althing.client.admin.Permission;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AlthingException;
import io.althing.client.error.AuthenticationException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Reports the permissions that reach further than they appear to, because they name no feature,
/// and the roles that let a team choose shared ids.
final class RolesCheck {
    private static final String CHECK = "roles";

    /// The feature level from which a permission can name its features.
    private static final int FEATURES_LEVEL = 3;

    private static final String ADVICE = "grant each such permission again, for only the features that its users need:"
            + " `ctl role grant-permission ROLE PERMISSION --feature FEATURE`. `ctl role features` lists the names"
            + " of each feature";

    private static final String CONSUL_PREFIX = "consul-rules@";

    private static final String CONSUL_ADVICE = "such a role is from an earlier version, and stands for the policies"
            + " of some of Consul's tokens. Run `consul acl token update -accessor-id ID` for each older token";

    /// A role with this prefix lets a team choose ids and ports that are unique among all teams.
    private static final String SHARED_IDS_PREFIX = "shared-ids-of-";

    private static final String SHARED_IDS_ADVICE = "let the team choose no node ports or cluster IPs, and begin"
            + " the ids of its instances with its name. Then run `ctl role delete ROLE`";

    private RolesCheck() {}

    /// Returns whether the cluster can restrict permissions. Until then, there is no remedy.
    static boolean appliesTo(List<MemberReport> members) {
        return members.stream().anyMatch(each -> each.metrics().sum("althing_feature_level") >= FEATURES_LEVEL);
    }

    static List<Finding> of(Access access) {
        var cluster = Finding.about(CHECK, "cluster");
        Access.BroadPermissions broad;
        List<String> roles;
        try {
            broad = access.broadPermissions().await();
            roles = access.roles().await();
        } catch (AccessDeniedException | AuthenticationException _) {
            // Other users may run `doctor` too, and must be able to get a result without warnings.
            return List.of(cluster.ok("they were not checked, because only root may read them"));
        } catch (AlthingException _) {
            return List.of(cluster.unknown(
                    "the roles could not be read", "run `ctl doctor` again when the cluster has a leader"));
        }
        List<Finding> findings = new ArrayList<>();
        for (Access.BroadPermission each : broad.permissions()) {
            findings.add(Finding.about(CHECK, each.role())
                    .warning(
                            "its permission `" + arguments(each.permission()) + "` reaches the features "
                                    + String.join(", ", each.reachedFeatures()),
                            each.role().startsWith(CONSUL_PREFIX) ? CONSUL_ADVICE : ADVICE));
        }
        roles.stream()
                .filter(role -> role.startsWith(SHARED_IDS_PREFIX))
                .forEach(role -> findings.add(Finding.about(CHECK, role)
                        .warning("it lets a team confirm or take the ports and ids of others", SHARED_IDS_ADVICE)));
        if (broad.omitted() > 0) {
            findings.add(cluster.warning(broad.omitted() + " further permissions reach several features", ADVICE));
        }
        return findings.isEmpty() ? List.of(cluster.ok("no permission reaches further than it appears to")) : findings;
    }

    /// Returns the arguments with which `ctl role grant-permission` grants a permission.
    private static String arguments(Permission permission) {
        Keys keys = permission.keys();
        List<String> words = new ArrayList<>(List.of(permission.kind().name().toLowerCase(Locale.ROOT)));
        if (keys.equals(Keys.all())) {
            words.addAll(List.of("--prefix", "''"));
        } else if (keys.equals(Keys.prefix(keys.from()))) {
            words.addAll(List.of("--prefix", quoted(keys.from())));
        } else if (keys.equals(Keys.from(keys.from()))) {
            words.addAll(List.of("--from-key", quoted(keys.from())));
        } else if (keys.equals(Keys.one(keys.from()))) {
            words.add(quoted(keys.from()));
        } else {
            words.addAll(List.of(quoted(keys.from()), quoted(keys.end())));
        }
        return String.join(" ", words);
    }

    private static String quoted(Bytes key) {
        String text = EscapedText.escaped(key);
        return text.matches("[\\w/.:%@-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
