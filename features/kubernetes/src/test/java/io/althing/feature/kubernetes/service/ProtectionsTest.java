package io.althing.feature.kubernetes.service;

import static io.althing.feature.kubernetes.service.SoloApi.OPTIONS;
import static io.althing.feature.kubernetes.service.SoloApi.failureOf;
import static io.althing.feature.kubernetes.service.SoloApi.json;
import static io.althing.feature.kubernetes.service.SoloApi.object;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.store.auth.Caller;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a user sets for safety either has its effect or is rejected.
class ProtectionsTest {
    private static final String HOST_POD = "{'spec':{'hostNetwork':true,'containers':[{'name':'a','image':'a'}],"
            + "'volumes':[{'name':'v','hostPath':{'path':'/'}}]}}";
    private static final String APPROVED = "{'status':{'conditions':[{'type':'Approved','status':'True'}]}}";

    private final SoloApi solo = new SoloApi(null);

    @AfterEach
    void stop() {
        solo.close();
    }

    private ApiResource type(String kind) {
        return solo.api.resources().stream()
                .map(Resource::type)
                .filter(each -> each.kind().equals(kind))
                .findFirst()
                .orElseThrow();
    }

    private void label(String mode, String level) {
        solo.create(SoloApi.MAPS, "creates-the-namespace", "{}");
        solo.patch(
                ApiResource.NAMESPACES,
                "default",
                "{'metadata':{'labels':{'pod-security.kubernetes.io/%s':'%s'}}}".formatted(mode, level));
    }

    @Test
    void aRestrictedNamespaceRejectsAPodThatUsesItsHost() {
        label("enforce", "restricted");

        assertThat(failureOf(solo.api.create(ApiResource.PODS, object(ApiResource.PODS, "a", HOST_POD), OPTIONS)))
                .hasMessageContainingAll(
                        "violates PodSecurity \"restricted:latest\"",
                        "host namespaces (spec.hostNetwork",
                        "restricted volume types (spec.volumes[0].hostPath");
    }

    @Test
    void theModeAuditAdmitsAPodAndLogsItsViolations() {
        label("audit", "baseline");
        var lines = new StringBuffer();
        Logger logger = Logger.getLogger("io.althing.feature.kubernetes");
        var handler = new Handler() {
            @Override
            public void publish(LogRecord record) {
                lines.append(new SimpleFormatter().formatMessage(record));
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        logger.addHandler(handler);
        try {
            solo.create(ApiResource.PODS, "a", HOST_POD);
        } finally {
            logger.removeHandler(handler);
        }

        assertThat(lines.toString()).contains("kubernetes_policy_violation", "default/a", "host namespaces");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            FlowSchema | {'spec':{'priorityLevelConfiguration':{'name':'a'}}}
            ServiceAccount | {'metadata':{'annotations':{'kubernetes.io/enforce-mountable-secrets':'true'}}}
            """)
    void aRuleThatNoMemberEnforcesIsStoredOnlyIfItsAuthorSaysSo(String kind, String fields) {
        ObjectNode object = object(type(kind), "a", fields);

        assertThat(failureOf(solo.api.create(type(kind), object, OPTIONS)))
                .hasMessageContainingAll("does not enforce", "althing.io/unenforced");

        Metadata.of(object).withObjectProperty("annotations").put("althing.io/unenforced", "true");
        assertThat(solo.api.create(type(kind), object, OPTIONS).join().isCreated())
                .isTrue();
    }

    private CompletableFuture<ObjectApi.Written> createPod(String name, String resources) {
        String pod = "{'spec':{'containers':[{'name':'a','image':'a','resources':" + resources + "}]}}";
        return solo.api.create(ApiResource.PODS, object(ApiResource.PODS, name, pod), OPTIONS);
    }

    @Test
    void aLimitRangeSetsDefaultsAndRejectsWhatExceedsIt() {
        solo.create(type("LimitRange"), "a", "{'spec':{'limits':[{'type':'Container','max':{'cpu':'1'}}]}}");

        assertThat(createPod("a", "{}")
                        .join()
                        .object()
                        .at("/spec/containers/0/resources/limits/cpu")
                        .asText())
                .isEqualTo("1");
        assertThat(failureOf(createPod("b", "{'limits':{'cpu':'1001m'}}")))
                .hasMessageContaining("cpu within the max of 1");
    }

    /// Each container gets all defaults, so two small objects could make a huge pod.
    @Test
    void aPodIsRefusedIfItsContainersTimesTheRangesAreTooMany() {
        String range = "{'spec':{'limits':[{'type':'Container','default':{%s}}]}}";
        solo.create(type("LimitRange"), "a", range.formatted(hundredOf("'example.com/r%d':'1'")));
        String pod = "{'spec':{'containers':[%s]}}".formatted(hundredOf("{'name':'c%d','image':'a'}"));

        createPod("small", "{}").join();
        assertThat(failureOf(solo.api.create(ApiResource.PODS, object(ApiResource.PODS, "large", pod), OPTIONS)))
                .hasMessageContaining("Use smaller LimitRanges, or fewer containers");
    }

    private static String hundredOf(String format) {
        return IntStream.range(0, 100).mapToObj(format::formatted).collect(Collectors.joining(","));
    }

    @Test
    void aBoundPolicyDeniesWritesAndOneWithParametersIsRejected() {
        ApiResource policies = type("ValidatingAdmissionPolicy");
        solo.create(policies, "a", """
                {'spec':{'validations':[{'expression':'size(object.metadata.name) < 2','message':'too long'}],
                'matchConstraints':{'resourceRules':[
                {'apiGroups':[''],'apiVersions':['v1'],'operations':['CREATE'],'resources':['pods']}]}}}""");
        createPod("unbound", "{}").join();
        solo.create(
                type("ValidatingAdmissionPolicyBinding"),
                "a",
                "{'spec':{'policyName':'a','validationActions':['Deny']}}");

        createPod("a", "{}").join();
        assertThat(failureOf(createPod("bound", "{}"))).hasMessageEndingWith("denied request: too long");
        assertThat(failureOf(
                        solo.patching(policies, "a", "", "{'spec':{'paramKind':{'apiVersion':'v1','kind':'Secret'}}}")))
                .hasMessageContaining("does not support parameters");
    }

    private CompletableFuture<?> patchRequestAsBob(String subresource, String patch) {
        return solo.service
                .forUser(new UserInfo(Caller.ANONYMOUS, "bob", List.of()))
                .patch(
                        type("CertificateSigningRequest"),
                        "",
                        "a",
                        ObjectApi.PatchType.MERGE,
                        json(patch),
                        OPTIONS.of(subresource));
    }

    private void allowBob(String verb, String signer) {
        String name = verb + signer.length();
        solo.create(
                type("ClusterRole"),
                name,
                ("{'rules':[{'apiGroups':['certificates.k8s.io'],'resources':['signers'],"
                                + "'verbs':['%s'],'resourceNames':['%s']}]}")
                        .formatted(verb, signer));
        solo.create(
                type("ClusterRoleBinding"),
                name,
                "{'roleRef':{'kind':'ClusterRole','name':'%s'},'subjects':[{'kind':'User','name':'bob'}]}"
                        .formatted(name));
    }

    @Test
    void aCertificateIsApprovedAndSignedOnlyWithThePermissionsForItsSigner() {
        ApiResource type = type("CertificateSigningRequest");
        String request = Base64.getEncoder()
                .encodeToString("-----BEGIN CERTIFICATE REQUEST-----".getBytes(StandardCharsets.UTF_8));
        solo.create(
                type, "a", "{'spec':{'signerName':'example.com/web','usages':['any'],'request':'" + request + "'}}");
        String signed = "{'status':{'certificate':'YQ=='}}";

        assertThat(failureOf(solo.patching(type, "a", "status", APPROVED))).hasMessageContaining("may not add");
        allowBob("approve", "example.com/other");
        assertThat(failureOf(patchRequestAsBob("approval", APPROVED))).hasMessageContaining("not permitted to approve");
        allowBob("approve", "example.com/*");
        patchRequestAsBob("approval", APPROVED).join();
        assertThat(failureOf(patchRequestAsBob("status", signed))).hasMessageContaining("not permitted to sign");
        allowBob("sign", "example.com/web");
        patchRequestAsBob("status", signed).join();

        assertThat(solo.get(type, "a").path("status").toString()).contains("Approved", "YQ==");
    }

    @Test
    void aBudgetThatIsNotMetAlsoProtectsRunningPodsThatAreNotReady() {
        ApiResource budgets = type("PodDisruptionBudget");
        solo.create(budgets, "all", "{'spec':{'minAvailable':1,'selector':{}}}");
        solo.create(ApiResource.PODS, "a", HOST_POD);
        solo.patching(ApiResource.PODS, "a", "status", "{'status':{'phase':'Running'}}")
                .join();
        ObjectNode eviction = json("{'metadata':{'name':'a','namespace':'default'}}");

        assertThat(failureOf(solo.api.create(ApiResource.PODS, eviction, OPTIONS.of("eviction")))
                        .code())
                .isEqualTo(429);

        solo.patch(budgets, "all", "{'spec':{'unhealthyPodEvictionPolicy':'AlwaysAllow'}}");
        solo.api.create(ApiResource.PODS, eviction, OPTIONS.of("eviction")).join();
    }
}
