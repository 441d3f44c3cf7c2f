package io.althing.feature.kubernetes.rbac;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.builtin.BuiltinResources;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AuthorizationTest implements LocalObjects {
    private final List<ObjectNode> objects = new ArrayList<>(DefaultRoles.all());
    private AuthState auth = AuthState.OFF
            .with(new User("ann", "", 1, new TreeSet<>(Set.of("team"))))
            .enabled(Bytes.utf8("key"));
    private final Authorization authorization = new Authorization(() -> auth, this);

    @Override
    public List<ObjectNode> list(ApiResource type, String namespace) {
        return objects.stream()
                .filter(each -> each.path("kind").asText().equals(type.kind())
                        && Metadata.namespace(each).equals(namespace))
                .toList();
    }

    @Override
    public Optional<ObjectNode> find(ApiResource type, String namespace, String name) {
        return list(type, namespace).stream()
                .filter(each -> Metadata.name(each).equals(name))
                .findFirst();
    }

    @Override
    public List<Resource> resources() {
        return BuiltinResources.all();
    }

    private ObjectNode add(ApiResource type, String namespace, String name, String fields) {
        ObjectNode object = type.newObject(namespace, name)
                .setAll(ObjectJson.parseObject(("{" + fields.replace('\'', '"') + "}").getBytes(UTF_8)));
        objects.add(object);
        return object;
    }

    private void bindInShop(String clusterRole) {
        add(
                Authorization.BINDINGS,
                "shop",
                clusterRole,
                "'roleRef':{'kind':'ClusterRole','name':'" + clusterRole
                        + "'},'subjects':[{'kind':'User','name':'ann'}]");
    }

    @Test
    void anImpersonatedUserHasOnlyItsRolesWhileAuthenticationIsOff() {
        auth = AuthState.OFF;
        UserInfo impersonated = authorization.named(Caller.ANONYMOUS, "ann");
        AccessRequest request = AccessRequest.of("list", ApiResource.PODS, "shop", "");
        assertThat(authorization.allows(authorization.userOf(Caller.ANONYMOUS), request))
                .isTrue();
        assertThat(authorization.allows(impersonated, request)).isFalse();
        bindInShop("view");
        assertThat(authorization.allows(impersonated, request)).isTrue();
    }

    @Test
    void aKindIsNoNamespaceWhoseAccountsCouldBeImpersonated() {
        grant(RangePermission.Access.READ_WRITE, "kubernetes/shop/pods/");
        assertThat(authorization.allows(
                        authorization.userOf(Caller.of("ann")),
                        AccessRequest.of("impersonate", ApiResource.SERVICE_ACCOUNTS, "shop/pods", "a")))
                .isFalse();
    }

    private void grant(RangePermission.Access access, String prefix) {
        auth = auth.with(
                new UserRole("team", List.of(new RangePermission(access, KeyRange.prefix(Bytes.utf8(prefix))))));
    }

    private boolean may(String verb, String resource, String namespace, String name) {
        String[] parts = resource.split("/", 3);
        return authorization.allows(
                authorization.userOf(Caller.of("ann")),
                new AccessRequest(verb, parts[0], parts[1], parts.length > 2 ? parts[2] : "", namespace, name));
    }

    @Test
    void aBindingInANamespaceGrantsNothingOutsideOfIt() {
        bindInShop("cluster-admin");

        assertThat(may("delete", "apps/deployments", "shop", "web")).isTrue();
        assertThat(may("get", "apps/deployments", "other", "web")).isFalse();
        assertThat(may("list", "apps/deployments", "", "")).isFalse();
    }

    @Test
    void aRuleCoversOnlyItsNamesAndSubresources() {
        add(
                Authorization.CLUSTER_ROLES,
                "",
                "some",
                "'rules':[{'verbs':['get','list'],'apiGroups':[''],'resources':['pods'],'resourceNames':['a']},"
                        + "{'verbs':['patch'],'apiGroups':['*'],'resources':['*/scale']}]");
        bindInShop("some");

        assertThat(may("get", "/pods", "shop", "a")).isTrue();
        assertThat(may("get", "/pods", "shop", "b")).isFalse();
        assertThat(may("list", "/pods", "shop", "")).isFalse();
        assertThat(may("get", "/pods/log", "shop", "a")).isFalse();
        assertThat(may("patch", "apps/deployments/scale", "shop", "web")).isTrue();
        assertThat(may("patch", "apps/deployments", "shop", "web")).isFalse();
    }

    @Test
    void aRoleThatIsAggregatedToViewCountsForAdmin() {
        bindInShop("admin");
        ObjectNode role = add(
                Authorization.CLUSTER_ROLES,
                "",
                "widgets",
                "'rules':[{'verbs':['get'],'apiGroups':['example.com'],'resources':['widgets']}]");
        assertThat(may("get", "example.com/widgets", "shop", "a")).isFalse();

        Metadata.of(role).putObject("labels").put("rbac.authorization.k8s.io/aggregate-to-view", "true");

        assertThat(may("get", "example.com/widgets", "shop", "a")).isTrue();
    }

    @Test
    void theKeysOfRolesDoNotAllowToEscalate() {
        grant(RangePermission.Access.READ_WRITE, "kubernetes/shop/roles.rbac.authorization.k8s.io/");

        assertThat(may("create", Authorization.GROUP + "/roles", "shop", "")).isTrue();
        assertThat(may("escalate", Authorization.GROUP + "/roles", "shop", "a")).isFalse();
    }

    @Test
    void theKeysWithoutANamespaceDoNotCoverAllNamespaces() {
        grant(RangePermission.Access.READ, "kubernetes/_cluster/");

        assertThat(may("list", "/nodes", "", "")).isTrue();
        assertThat(may("delete", "/nodes", "", "a")).isFalse();
        assertThat(may("list", "/secrets", "", "")).isFalse();
    }

    @Test
    void theKeysOfAnImpersonatedUserCountWhileAuthenticationIsOff() {
        grant(RangePermission.Access.READ, "kubernetes/shop/");
        auth = auth.disabled();
        UserInfo ann = authorization.named(Caller.ANONYMOUS, "ann");

        assertThat(authorization.allows(ann, AccessRequest.of("get", ApiResource.PODS, "shop", "a")))
                .isTrue();
        assertThat(authorization.allows(ann, AccessRequest.of("get", ApiResource.PODS, "other", "a")))
                .isFalse();
    }

    @Test
    void aServiceAccountHasNoneOfTheRightsOfItsIssuer() {
        grant(RangePermission.Access.READ_WRITE, "kubernetes/");
        UserInfo account = authorization.named(Caller.of("ann"), "system:serviceaccount:shop:app");

        assertThat(authorization.allows(account, AccessRequest.of("get", ApiResource.PODS, "shop", "a")))
                .isFalse();
    }

    @Test
    void theCheckForEscalationReadsEachResourceNameOnce() {
        var reads = new AtomicInteger();
        ObjectNode rule = PolicyRules.rule("get", "", "pods");
        var names = rule.putArray("resourceNames");
        IntStream.range(1, 19_000).forEach(i -> names.add("pod-" + i));
        names.add(new TextNode("last") {
            private static final long serialVersionUID = 1L;

            @Override
            public String asText() {
                reads.incrementAndGet();
                return super.asText();
            }
        });
        List<AccessRequest> wanted = PolicyRules.permissions(List.of(rule), "shop");
        reads.set(0);

        assertThat(missingWith(List.of(rule), wanted)).isEmpty();
        assertThat(reads).hasValue(1);
    }

    @Test
    void theCheckForEscalationIsBoundedForManyRules() {
        List<JsonNode> rules = IntStream.range(0, 4_000)
                .<JsonNode>mapToObj(i -> PolicyRules.rule("get", "", "kind" + i))
                .toList();

        assertThatThrownBy(() -> missingWith(rules, PolicyRules.permissions(rules, "shop")))
                .hasMessageContaining("split it into several roles");
    }

    private List<AccessRequest> missingWith(List<JsonNode> rules, List<AccessRequest> wanted) {
        add(Authorization.CLUSTER_ROLES, "", "large", "").putArray("rules").addAll(rules);
        bindInShop("large");
        return authorization.missing(authorization.userOf(Caller.of("ann")), "shop", wanted);
    }
}
