package io.althing.feature.kubernetes;

import io.althing.feature.kubernetes.admission.ChosenAddresses;
import io.althing.feature.kubernetes.admission.ClassAdmission;
import io.althing.feature.kubernetes.admission.DeviceAdminAccess;
import io.althing.feature.kubernetes.admission.LimitRanges;
import io.althing.feature.kubernetes.admission.NamespaceRestrictions;
import io.althing.feature.kubernetes.admission.PodSecurity;
import io.althing.feature.kubernetes.admission.SignerPermissions;
import io.althing.feature.kubernetes.admission.TeamQuotas;
import io.althing.feature.kubernetes.admission.UnenforcedRules;
import io.althing.feature.kubernetes.admission.ViolationLog;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.builtin.BuiltinResources;
import io.althing.feature.kubernetes.builtin.PodPriorities;
import io.althing.feature.kubernetes.custom.CustomResources;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.feature.kubernetes.rbac.DefaultRoles;
import io.althing.feature.kubernetes.rbac.RbacAdmission;
import io.althing.feature.kubernetes.rbac.SubjectStamps;
import io.althing.feature.kubernetes.service.storage.ObjectRules;
import io.althing.feature.kubernetes.webhook.IgnoredFailures;
import io.althing.feature.kubernetes.webhook.PolicyAdmission;
import io.althing.feature.kubernetes.webhook.WebhookAdmission;
import io.althing.feature.kubernetes.webhook.WebhookClient;
import io.althing.feature.kubernetes.webhook.WebhookTransport;
import io.althing.node.Member;
import io.althing.store.cluster.FeatureLevel;
import java.util.ArrayList;
import java.util.List;

/// Assembles the [ObjectRules] of a member: the built-in and custom kinds, the chain of admission
/// checks, and the default roles. The simulator uses the same rules.
public final class StandardRules {
    private StandardRules() {}

    public static ObjectRules of(
            Member member, LocalObjects local, WebhookTransport transport, IgnoredFailures ignored) {
        var webhooks = new WebhookClient(transport, local);
        var custom = new CustomResources(webhooks, local);
        var builtIn = new ArrayList<>(BuiltinResources.all());
        builtIn.add(custom.definitions());
        var authorization = new Authorization(() -> member.store().auth(), local);
        var violations = new ViolationLog();
        return new ObjectRules(
                builtIn,
                custom::definedBy,
                List.of(
                        new PodPriorities(local),
                        new ClassAdmission(local),
                        new DeviceAdminAccess(local),
                        new RbacAdmission(authorization),
                        new SignerPermissions(authorization),
                        new PodSecurity(local, violations),
                        new NamespaceRestrictions(authorization),
                        new ChosenAddresses(() -> member.store().auth(), authorization),
                        new LimitRanges(local),
                        new PolicyAdmission(local, violations),
                        new TeamQuotas(() -> member.store().auth(), authorization, local),
                        new UnenforcedRules(() -> member.store().membership().featureLevel() >= FeatureLevel.THIRD),
                        new WebhookAdmission(webhooks, local, ignored),
                        new SubjectStamps(() -> member.store().auth())),
                DefaultRoles::all);
    }
}
