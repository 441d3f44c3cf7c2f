package io.althing.feature.kubernetes.service;

import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.service.SoloApi.MAPS;
import static io.althing.feature.kubernetes.service.SoloApi.OPTIONS;
import static io.althing.feature.kubernetes.service.SoloApi.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.controller.workload.PodCreator;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectMemory;
import io.althing.feature.kubernetes.service.storage.ObjectCodec;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.platform.read.ReadQueue;
import io.althing.platform.scope.WorkScope;
import io.althing.store.command.AuthChange;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.althing.store.memory.MemoryPools;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MemoryLimitsTest {
    private static final ApiResource ROLES = new ApiResource("rbac.authorization.k8s.io", "v1", "roles", "Role", true);

    private final SoloApi solo = new SoloApi(null);

    @AfterEach
    void close() {
        solo.close();
    }

    /// Returns items in which `#` is their number.
    private static String many(int count, String item) {
        return IntStream.range(0, count)
                .mapToObj(i -> item.replace("#", "" + i))
                .collect(Collectors.joining(","));
    }

    private static ObjectNode pod(String namespace, String name, int arguments) {
        ObjectNode pod = SoloApi.object(
                PODS,
                name,
                "{'spec':{'containers':[{'name':'c','image':'i','args':[" + many(arguments, "''") + "]}]}}");
        Metadata.of(pod).put("namespace", namespace);
        return pod;
    }

    private String refusal(ApiResource type, String fields) {
        return failureOf(solo.api.create(type, SoloApi.object(type, "a", fields), OPTIONS))
                .getMessage();
    }

    @Test
    void aNamespaceTakesAtMostHalfOfThePool() {
        solo.create(MAPS, "first", "{}");
        ObjectApi api = withHeap(48 << 20);
        for (String namespace : new String[] {"default", "kube-public"}) {
            api.create(ROLES, role(namespace, "first", 30_000), OPTIONS).join();
            assertThat(failureOf(api.create(ROLES, role(namespace, "second", 30_000), OPTIONS)))
                    .hasMessageContaining("exceeded quota")
                    .hasMessageContaining("this namespace");
        }
        assertThat(failureOf(api.create(ROLES, role("kube-system", "third", 30_000), OPTIONS)))
                .hasMessageContaining("all namespaces");

        ObjectNode larger = role("default", "first", 39_000);
        assertThat(api.update(ROLES, larger, OPTIONS).join()).isNotNull();
        assertThat(api.delete(ROLES, "default", "first", ObjectJson.object(), OPTIONS)
                        .join()
                        .isGone())
                .isTrue();
    }

    @Test
    void objectsThatWereWrittenThroughAnotherMemberAreCharged() {
        solo.create(MAPS, "first", "{}");
        withHeap(1 << 30)
                .create(ROLES, role("default", "first", 30_000), OPTIONS)
                .join();
        MemoryPool pool = solo.context.member().memory(HeapShare.KUBERNETES_OBJECTS);
        long before = pool.heldBytes();

        solo.service.writes.measureObjects(solo.service.objects);
        assertThat(pool.heldBytes() - before).isGreaterThan(3_000_000);
    }

    private static ObjectNode role(String namespace, String name, int names) {
        ObjectNode role = SoloApi.object(
                ROLES,
                name,
                "{'rules':[{'apiGroups':[''],'resources':['pods'],'verbs':['get'],'resourceNames':["
                        + many(names, "'a'") + "]}]}");
        Metadata.of(role).put("namespace", namespace);
        return role;
    }

    private ObjectApi withHeap(long heapBytes) {
        ReadQueue queue = solo.context.newRequestQueue("small-heap", 1, 10);
        return new ObjectService(
                        solo.service.objects,
                        caller -> new ClientLink(solo.context, queue, caller, WorkScope.ofStream("test")),
                        new MemoryPools(heapBytes).get(HeapShare.KUBERNETES_OBJECTS))
                .forUser(SoloApi.ADMIN);
    }

    @Test
    void theHeapLimitsOnlyTheKindsThatStayInMemory() {
        solo.create(MAPS, "first", "{}");
        ObjectApi api = withHeap(1_000);
        String owners = many(50, "{'apiVersion':'x.io/v1','kind':'Owner','name':'n','uid':'" + "u".repeat(500) + "#'}");
        var owned = SoloApi.object(MAPS, "owned", "{'metadata':{'ownerReferences':[" + owners + "]}}");

        assertThat(api.create(MAPS, owned, OPTIONS).join()).isNotNull();
        assertThat(api.create(PODS, pod("default", "p", 10), OPTIONS).join()).isNotNull();
        assertThat(api.create(ApiResource.LEASES, ApiResource.LEASES.newObject("default", "l"), OPTIONS)
                        .join())
                .isNotNull();
        assertThat(api.create(ApiResource.NAMESPACES, ApiResource.NAMESPACES.newObject("", "shop"), OPTIONS)
                        .join())
                .isNotNull();
        assertThat(failureOf(api.create(ApiResource.NODES, ApiResource.NODES.newObject("", "n"), OPTIONS)))
                .hasMessageContaining("exceeded quota")
                .hasMessageContaining("more heap");
    }

    @Test
    void aSmallObjectWithManyValuesIsRefused() {
        assertThat(failureOf(solo.api.create(PODS, pod("default", "p", 45_000), OPTIONS)))
                .hasMessageContaining("too many values");
        assertThat(refusal(
                        new ApiResource("", "v1", "serviceaccounts", "ServiceAccount", true),
                        "{'secrets':[" + many(90_000, "{}") + "]}"))
                .contains("too many values");
    }

    @Test
    void aWorkloadWhosePodsWouldBeTooLargeIsRefused() {
        String spec = "{'spec':{'selector':{'matchLabels':{'a':'b'}},'template':{'metadata':{'labels':{'a':'b'}},"
                + "'spec':{'containers':[{'name':'c','image':'i','args':[" + many(45_000, "'#'") + "]}]}}}}";
        assertThat(refusal(ApiResource.STATEFUL_SETS, spec)).contains("the limit for its kind");
        assertThat(refusal(ApiResource.DAEMON_SETS, spec)).contains("the limit for its kind");
    }

    @Test
    void theListsThatControllersMultiplyAreShort() {
        assertThat(refusal(
                        MAPS,
                        "{'metadata':{'ownerReferences':["
                                + many(251, "{'apiVersion':'v1','kind':'K','name':'n','uid':'#'}") + "]}}"))
                .contains("metadata.ownerReferences: Too many");
        assertThat(refusal(
                        ApiResource.SERVICES,
                        "{'spec':{'selector':{" + many(501, "'k#':''") + "},'ports':["
                                + many(251, "{'name':'p#','port':1#}") + "]}}"))
                .contains("spec.selector: Too many", "spec.ports: Too many");
        assertThat(refusal(
                        ApiResource.REPLICA_SETS,
                        "{'spec':{'selector':{'matchExpressions':[{'key':'k','operator':'NotIn','values':["
                                + many(501, "'v#'") + "]}]}}}"))
                .contains("spec.selector: Too many");
    }

    @Test
    void anObjectThatGrowsWhileItIsDeletedNeedsSpace() {
        solo.create(MAPS, "m", "{'metadata':{'finalizers':['a.io/a','a.io/b']}}");
        solo.delete(MAPS, "m", "{}");
        assertThat(isTakenByAFullStore()).isTrue();
        solo.patch(MAPS, "m", "{'data':{'a':'more'}}");
        assertThat(isTakenByAFullStore()).isFalse();
        solo.patch(MAPS, "m", "{'metadata':{'finalizers':['a.io/a']}}");
        assertThat(isTakenByAFullStore()).isTrue();
    }

    private boolean isTakenByAFullStore() {
        return solo.service.objects.read(
                keys -> Objects.requireNonNull(ObjectTables.OBJECTS.get(keys, ObjectCodec.keyOf(MAPS, "default", "m")))
                        .content()
                        .isDeleting());
    }

    @Test
    void fewPodsOfALargeTemplateAreMadeAtOnce() {
        ObjectNode owner = ObjectJson.object();
        owner.putObject("spec").set("template", pod("default", "p", 10));
        assertThat(PodCreator.countMax(owner)).isEqualTo(PodCreator.PODS_MAX);
        owner.putObject("spec").set("template", pod("default", "p", 30_000));
        assertThat(PodCreator.countMax(owner)).isEqualTo(1);
    }

    @Test
    void textsCountByTheirLengthAndManagedFieldsOnlyWhereTheyAreKept() {
        ObjectNode object = SoloApi.json("{'metadata':{'managedFields':[{},{}],'name':''},'spec':[1,2]}");
        Metadata.of(object).put("name", "\",{[\\");
        byte[] json = ObjectJson.bytes(object);
        assertThat(ObjectMemory.of(json) - json.length).isEqualTo(1_500);
        assertThat(ObjectMemory.withoutManagedFields(json) - json.length).isEqualTo(1_000);
    }

    @Test
    void allNamespacesOfATeamTakeAtMostHalfOfThePool() {
        List.of("shop", "shop-eu", "bank").forEach(this::addNamespace);
        addTeam("shop");
        ObjectApi api = withHeap(48 << 20);
        api.create(ROLES, role("shop", "first", 30_000), OPTIONS).join();

        assertThat(failureOf(api.create(ROLES, role("shop-eu", "second", 30_000), OPTIONS)))
                .hasMessageContaining("exceeded quota");
        api.create(ROLES, role("bank", "first", 30_000), OPTIONS).join();
    }

    @Test
    void twoTeamsLeaveMemoryForRootAndForSmallTeams() {
        solo.create(MAPS, "first", "{}");
        List.of("shop", "bank", "lab").forEach(this::addNamespace);
        List.of("shop", "bank", "lab").forEach(this::addTeam);
        ObjectApi api = withHeap(48 << 20);
        assertThat(fill(api, "shop")).hasMessageContaining("this namespace or its team have reached");
        assertThat(fill(api, "bank")).hasMessageContaining("too many to use the rest");

        assertThat(failureOf(api.update(ROLES, role("bank", "r0", 20_000), OPTIONS)))
                .hasMessageContaining("too many to use the rest");
        api.create(ROLES, role("lab", "first", 2_000), OPTIONS).join();
        api.create(ROLES, role("default", "first", 2_000), OPTIONS).join();
        api.create(ApiResource.NODES, ApiResource.NODES.newObject("", "n"), OPTIONS)
                .join();
    }

    /// Creates roles of about 200 kB in a namespace, and returns the first refusal.
    private static Throwable fill(ObjectApi api, String namespace) {
        for (int i = 0; i < 50; i++) {
            try {
                api.create(ROLES, role(namespace, "r" + i, 2_000), OPTIONS).join();
            } catch (CompletionException e) {
                return e;
            }
        }
        throw new AssertionError("no role of " + namespace + " was refused");
    }

    private void addNamespace(String name) {
        solo.api
                .create(ApiResource.NAMESPACES, ApiResource.NAMESPACES.newObject("", name), OPTIONS)
                .join();
    }

    private void addTeam(String name) {
        var added = new CompletableFuture<Object>();
        solo.member.write(new AuthChange.PutTeam(name, true, List.of(), List.of(), List.of()), added::complete);
        added.join();
    }
}
