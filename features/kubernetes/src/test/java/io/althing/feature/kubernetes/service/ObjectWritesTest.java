package io.althing.feature.kubernetes.service;

import static io.althing.feature.kubernetes.object.ApiResource.DEPLOYMENTS;
import static io.althing.feature.kubernetes.object.ApiResource.NAMESPACES;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.service.SoloApi.MAPS;
import static io.althing.feature.kubernetes.service.SoloApi.OPTIONS;
import static io.althing.feature.kubernetes.service.SoloApi.failureOf;
import static io.althing.feature.kubernetes.service.SoloApi.json;
import static io.althing.feature.kubernetes.service.SoloApi.object;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ListOptions;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.platform.secret.MasterKeys;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObjectWritesTest {
    private static final String POD =
            "{'metadata':{'labels':{'a':'b'}},'spec':{'containers':[{'name':'c','image':'i','command':['x']}]}}";
    private static final String DEPLOYMENT = "{'spec':{'selector':{'matchLabels':{'a':'b'}},'template':" + POD + "}}";

    private final SoloApi solo = new SoloApi(null);
    private final ObjectApi api = solo.api;

    @AfterEach
    void close() {
        solo.close();
    }

    @Test
    void theFirstRequestCreatesTheNamespacesAndNothingIsWrittenBefore() {
        solo.service.local().list(ApiResource.DEFINITIONS, "");
        assertThat(solo.member.logged).hasValue(0);
        assertThat(api.listAll(NAMESPACES, "", ListOptions.ALL).join())
                .map(Metadata::name)
                .containsExactly("default", "kube-node-lease", "kube-public", "kube-system");
        assertThat(failureOf(api.delete(NAMESPACES, "", "default", json("{}"), OPTIONS))
                        .code())
                .isEqualTo(403);
    }

    @Test
    void aStaleUpdateConflictsAndOneWithoutAChangeWritesNothing() {
        ObjectNode first = solo.create(MAPS, "m", "{'data':{'a':'1'}}");
        assertThat(solo.get(MAPS, "m")).isEqualTo(first);
        assertThat(api.update(MAPS, first, OPTIONS).join().object()).isEqualTo(first);
        assertThat(solo.revision()).isEqualTo(Metadata.revision(first));
        solo.patch(MAPS, "m", "{'data':{'a':'2'}}");
        assertThat(failureOf(api.update(MAPS, first, OPTIONS)).reason()).isEqualTo("Conflict");
        assertThat(failureOf(api.create(MAPS, object(MAPS, "m", "{}"), OPTIONS)).reason())
                .isEqualTo("AlreadyExists");
    }

    @Test
    void concurrentPatchesAreAllKept() {
        solo.create(MAPS, "m", "{}");
        IntStream.range(0, 20)
                .mapToObj(i -> solo.patching(MAPS, "m", "", "{'data':{'k" + i + "':''}}"))
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(solo.get(MAPS, "m").path("data")).hasSize(20);
    }

    @Test
    void anInvalidObjectListsAllCausesAndADryRunStoresNothing() {
        var refused = failureOf(api.create(
                MAPS,
                object(MAPS, "No_", "{'metadata':{'labels':{'a':'?'},'finalizers':['?']},'data':{'?':''}}"),
                OPTIONS));
        assertThat(refused.status().at("/details/causes").findValuesAsText("field"))
                .contains("metadata.name", "metadata.labels", "metadata.finalizers", "data[?]");
        var warnings = new ArrayList<String>();
        var dry = new WriteOptions("", "test", WriteOptions.FieldValidation.WARN, true, false, warnings::add);
        ObjectNode sent = json("{'metadata':{'generateName':'g-','namespace':'default'},'date':{}}");
        assertThat(Metadata.name(api.create(MAPS, sent, dry).join().object())).matches("g-[a-z0-9]{5}");
        assertThat(warnings).containsExactly("unknown field \"date\"");
        assertThat(api.listAll(MAPS, "", ListOptions.ALL).join()).isEmpty();
        assertThat(failureOf(api.create(MAPS, sent, OPTIONS))).hasMessageContaining("strict decoding error");
    }

    @Test
    void specStatusAndScaleChangeOnlyTheirOwnPart() {
        solo.create(DEPLOYMENTS, "d", DEPLOYMENT);
        String both = "{'spec':{'replicas':%1$d},'status':{'replicas':%1$d}}";
        solo.patch(DEPLOYMENTS, "d", both.formatted(2));
        ObjectNode changed = solo.patching(DEPLOYMENTS, "d", "status", both.formatted(3))
                .join()
                .object();
        assertThat(List.of(
                        changed.at("/spec/replicas").asLong(),
                        changed.at("/status/replicas").asLong(),
                        Metadata.generation(changed)))
                .containsExactly(2L, 3L, 2L);
        ObjectNode scale = solo.patching(DEPLOYMENTS, "d", "scale", both.formatted(0))
                .join()
                .object();
        assertThat(scale.path("status")).isEqualTo(json("{'replicas':3,'selector':'a=b'}"));
        assertThat(solo.get(DEPLOYMENTS, "d").at("/spec/replicas").asText()).isEqualTo("0");
        assertThat(Metadata.generation(solo.get(DEPLOYMENTS, "d"))).isEqualTo(3);
    }

    @Test
    void anApplyCreatesAndThenConflictsWithAnotherManager() {
        var apply = ObjectApi.PatchType.APPLY;
        assertThat(api.patch(MAPS, "default", "m", apply, object(MAPS, "m", "{'data':{'a':'1'}}"), OPTIONS)
                        .join()
                        .isCreated())
                .isTrue();
        assertThat(failureOf(api.patch(
                                MAPS,
                                "default",
                                "m",
                                apply,
                                object(MAPS, "m", "{'data':{'a':'2'}}"),
                                WriteOptions.by("other")))
                        .code())
                .isEqualTo(409);
    }

    @Test
    void finalizersKeepADeletedObjectUntilTheLastIsRemoved() {
        solo.create(MAPS, "m", "{'metadata':{'finalizers':['a.io/x']}}");
        assertThat(failureOf(api.delete(MAPS, "default", "m", json("{'preconditions':{'uid':'other'}}"), OPTIONS))
                        .code())
                .isEqualTo(409);
        assertThat(Metadata.finalizers(solo.delete(MAPS, "m", "{'propagationPolicy':'Foreground'}")
                        .object()))
                .containsExactly("a.io/x", "foregroundDeletion");
        assertThat(failureOf(solo.patching(MAPS, "m", "", "{'metadata':{'finalizers':['a.io/new']}}")))
                .hasMessageContaining("no new finalizers");
        solo.patch(MAPS, "m", "{'metadata':{'finalizers':null}}");
        assertThat(failureOf(api.get(MAPS, "default", "m", "")).code()).isEqualTo(404);
    }

    @Test
    void aBoundPodStaysForItsGracePeriodAndABudgetRefusesItsEviction() {
        solo.create(PODS, "p", POD);
        ObjectNode binding = json("{'metadata':{'name':'p','namespace':'default'},'target':{'name':'n'}}");
        api.create(PODS, binding, OPTIONS.of("binding")).join();
        assertThat(failureOf(api.create(PODS, binding, OPTIONS.of("binding"))))
                .hasMessageContaining("already assigned");
        solo.patching(PODS, "p", "status", "{'status':{'conditions':[{'type':'Ready','status':'True'}]}}")
                .join();
        solo.create(
                new ApiResource("policy", "v1", "poddisruptionbudgets", "PodDisruptionBudget", true),
                "b",
                "{'spec':{'minAvailable':1,'selector':{}}}");
        assertThat(failureOf(api.create(
                                PODS, json("{'metadata':{'name':'p','namespace':'default'}}"), OPTIONS.of("eviction")))
                        .code())
                .isEqualTo(429);
        assertThat(solo.delete(PODS, "p", "{}")
                        .object()
                        .at("/metadata/deletionGracePeriodSeconds")
                        .asLong())
                .isEqualTo(30);
        assertThat(solo.delete(PODS, "p", "{'gracePeriodSeconds':60}")
                        .object()
                        .at("/metadata/deletionGracePeriodSeconds")
                        .asLong())
                .isEqualTo(30);
        assertThat(solo.delete(PODS, "p", "{'gracePeriodSeconds':0}").isGone()).isTrue();
    }

    @Test
    void concurrentEvictionsKeepTheBudget() {
        List<String> names = List.of("a", "b", "c", "d", "e", "f");
        for (String name : names) {
            solo.create(PODS, name, POD);
            solo.patching(PODS, name, "status", "{'status':{'conditions':[{'type':'Ready','status':'True'}]}}")
                    .join();
        }
        solo.create(
                new ApiResource("policy", "v1", "poddisruptionbudgets", "PodDisruptionBudget", true),
                "b",
                "{'spec':{'minAvailable':4,'selector':{}}}");

        List<CompletableFuture<Boolean>> evictions = names.stream()
                .map(name -> json("{'metadata':{'name':'" + name + "','namespace':'default'}}"))
                .map(each -> api.create(PODS, each, OPTIONS.of("eviction")).handle((_, failure) -> failure == null))
                .toList();

        assertThat(evictions).filteredOn(CompletableFuture::join).hasSize(2);
        assertThat(api.listAll(PODS, "default", ListOptions.ALL).join()).hasSize(4);
    }

    @Test
    void nothingIsCreatedInAnAbsentOrTerminatingNamespace() {
        ObjectNode map = MAPS.newObject("n", "m");
        assertThat(failureOf(api.create(MAPS, map, OPTIONS))).hasMessage("namespaces \"n\" not found");
        solo.create(NAMESPACES, "n", "{}");
        ObjectNode terminating = solo.delete(NAMESPACES, "n", "{}").object();
        assertThat(failureOf(api.create(MAPS, map, OPTIONS))
                        .status()
                        .at("/details/causes/0/reason")
                        .asText())
                .isEqualTo("NamespaceTerminating");
        terminating.putObject("spec");
        api.update(NAMESPACES, terminating, OPTIONS.of("finalize")).join();
        assertThat(failureOf(api.get(NAMESPACES, "", "n", "")).code()).isEqualTo(404);
    }

    @Test
    void aDefinitionIsServedAtOnceInEachOfItsVersions() {
        String version = "{'name':'%s','served':true,'storage':%s,"
                + "'schema':{'openAPIV3Schema':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}}";
        solo.create(
                ApiResource.DEFINITIONS,
                "cats.a.io",
                "{'spec':{'group':'a.io','scope':'Namespaced','names':{'plural':'cats','kind':'Cat'},'versions':["
                        + version.formatted("v1", true) + "," + version.formatted("v2", false) + "]}}");
        ApiResource second = api.resolve("a.io", "v2", "cats").join().type();
        solo.create(second, "tom", "{'age':3}");
        assertThat(solo.get(api.resolve("a.io", "v1", "cats").join().type(), "tom")
                        .path("apiVersion")
                        .asText())
                .isEqualTo("a.io/v1");
        assertThat(solo.get(second, "tom").path("apiVersion").asText()).isEqualTo("a.io/v2");
        assertThat(failureOf(api.update(second, object(second, "tom", "{}"), OPTIONS)))
                .hasMessageContaining("must be specified for an update");
        solo.delete(ApiResource.DEFINITIONS, "cats.a.io", "{}");
        assertThat(failureOf(api.create(second, object(second, "tim", "{}"), OPTIONS)))
                .hasMessageContaining("terminating");
    }

    @Test
    void anInjectedConflictRefusesOneWriteOfItsObject() {
        solo.create(MAPS, "m", "{}");
        solo.create(MAPS, "other", "{}");
        solo.service.faults().conflictOnNextWrite(key -> key.name().equals("m"));
        solo.patch(MAPS, "other", "{'data':{'a':'1'}}");
        assertThat(failureOf(solo.patching(MAPS, "m", "", "{'data':{'a':'1'}}")).code())
                .isEqualTo(409);
        solo.patch(MAPS, "m", "{'data':{'a':'1'}}");
    }

    @Test
    void aSecretIsStoredEncryptedOrWithAWarning(@TempDir Path folder) throws IOException {
        var secret = object(
                ApiResource.SECRETS, "s", "{'metadata':{'annotations':{'copy':'aHVzaA=='}},'data':{'a':'aHVzaA=='}}");
        var warnings = new ArrayList<String>();
        var options = new WriteOptions("", "test", WriteOptions.FieldValidation.WARN, false, false, warnings::add);
        Path keys = Files.writeString(
                folder.resolve("keys"), "2020-01-01 " + Base64.getEncoder().encodeToString(new byte[32]));
        try (var encrypting = new SoloApi(MasterKeys.open("file:" + keys))) {
            ObjectNode created = encrypting
                    .api
                    .create(ApiResource.SECRETS, secret, options)
                    .join()
                    .object();
            assertThat(encrypting.get(ApiResource.SECRETS, "s")).isEqualTo(created);
            assertThat(storedText(encrypting)).doesNotContain("aHVzaA");
            assertThat(warnings).isEmpty();
        }
        api.create(ApiResource.SECRETS, secret, options).join();
        assertThat(storedText(solo)).contains("aHVzaA");
        assertThat(warnings).singleElement().asString().contains("--secret-keys");
    }

    private static String storedText(SoloApi of) {
        return of.member
                .store()
                .keys(ObjectState.NUMBER)
                .range(new KeyRange(Bytes.EMPTY, null), 1_000)
                .toString();
    }
}
