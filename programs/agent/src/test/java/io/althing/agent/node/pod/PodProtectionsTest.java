package io.althing.agent.node.pod;

import static io.althing.agent.node.pod.TestPods.await;
import static io.althing.agent.node.pod.TestPods.log;
import static io.althing.agent.node.pod.TestPods.status;
import static io.althing.agent.node.pod.TestPods.yaml;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The node enforces each protection of a pod, or does not run the pod.
@EnabledOnOs(OS.LINUX)
@Tag("extended")
class PodProtectionsTest {
    private static final String WAITING = "/containerStatuses/0/state/waiting";

    private final Path folder;
    private final TestPods pods;
    private final boolean isRoot;

    PodProtectionsTest(@TempDir Path folder) throws IOException {
        this.folder = Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
        this.pods = new TestPods(folder);
        this.isRoot = Files.getAttribute(folder, "unix:uid").equals(0);
    }

    @AfterEach
    void stop() {
        pods.close();
    }

    /// Returns the output of a script, or the reason why it has not started.
    private String run(String podFields, String containerFields, String script) throws IOException {
        PodWorker pod = pods.start("{restartPolicy: Never, containers: [{name: main, command: [sh, -c, '%s'], %s}], %s}"
                .formatted(script, containerFields, podFields));
        await(pod, () -> pod.hasEnded() || status(pod).at(WAITING).has("message"));
        return log(pod, "main", false);
    }

    @Test
    void aPlainProcessIsStoppedWhenItsNamespaceBecomesThatOfATeam() throws IOException {
        PodWorker pod = pods.start("{containers: [{name: a, command: [sleep, '600']}]}");
        await(pod, "/phase", "Running");

        pods.belongsToTeam = true;

        await(
                pod,
                () -> status(pod)
                        .at("/containerStatuses/0/state/waiting/message")
                        .asText()
                        .contains("--privileged-namespaces"));
    }

    @Test
    void aPodRunsAsItsUserOrNotAtAll() throws IOException {
        String output = run(
                "securityContext: {runAsUser: 1, runAsGroup: 54322, runAsNonRoot: true, supplementalGroups: [54323]}",
                "securityContext: {runAsUser: 54321}",
                "id -u; id -G; grep CapEff /proc/self/status");

        assertThat(output)
                .contains(isRoot ? "54321\n54322 54323\nCapEff:\t0000000000000000\n" : "run the agent as root");
    }

    /// Every Linux has the groups 0 (`root`) and 6 (`disk`).
    @ParameterizedTest
    @ValueSource(strings = {"runAsGroup: 0", "fsGroup: 6", "supplementalGroups: [54323, 6]"})
    void aPodThatMustNotBeRootGetsNoGroupOfTheMachine(String group) throws IOException {
        String output = run("securityContext: {runAsUser: 54321, runAsNonRoot: true, " + group + "}", "", "id -G");

        assertThat(output).contains(isRoot ? "is a group of this machine" : "run the agent as root");
    }

    /// Pod Security admission does not check the privileges of a pod for Windows.
    @Test
    void aPodForWindowsDoesNotRun() throws IOException {
        assertThat(run("os: {name: windows}", "", "echo ran")).contains("spec.os.name");
    }

    @Test
    void runAsNonRootNeverRunsAsRoot() throws IOException {
        assertThat(run("securityContext: {runAsNonRoot: true}", "", "id -u"))
                .matches(isRoot ? ".*CreateContainerConfigError.*runAsNonRoot.*" : "[1-9]\\d*\n");
    }

    @Test
    void anotherUserCanUseItsOwnVolumesButNotThoseOfOtherPods() throws IOException {
        assumeTrue(isRoot, "needs root to run a pod as another user");
        pods.objects.put("login", yaml("data: {password: czNjcjN0}"));
        String volumes = "volumes: [{name: s, secret: {secretName: login, defaultMode: 256}}, {name: e, emptyDir: {}}]";
        run(volumes.replace("256", "420"), "", "true");

        String output = run(
                "securityContext: {runAsUser: 54321, fsGroup: 54329}, " + volumes,
                "volumeMounts: [{name: s, mountPath: /s, readOnly: true}, {name: e, mountPath: /e, subPath: x}]",
                "cat s/password; touch e/a tmp/a a; stat -c \" %g\" e/a; exec 2>/dev/null;"
                        + " echo >s/password || echo kept;"
                        + " cat " + folder.resolve("uid0/volumes/s/password") + " || echo hidden");

        assertThat(output).isEqualTo("s3cr3t 54329\nkept\nhidden\n");
    }

    @Test
    void theVariablesOfAPodDoNotReachTheProgramThatStillHasPrivileges() throws IOException {
        String output = run(
                "",
                "securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}},"
                        + " env: [{name: LD_DEBUG, value: files}, {name: TEXT, value: 'a  ${b} \"c'}]",
                "unset LD_DEBUG; echo \"$TEXT\"; grep -E \"CapEff|NoNewPrivs\" /proc/self/status");

        assertThat(output)
                .contains("a  ${b} \"c\nCapEff:\t0000000000000000\nNoNewPrivs:\t1\n", "libc.so")
                .doesNotContain("setpriv");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            seccompProfile | securityContext: {seccompProfile: {type: RuntimeDefault}} | ''
            appArmorProfile | '' | securityContext: {appArmorProfile: {type: RuntimeDefault}}
            seLinuxOptions | securityContext: {seLinuxOptions: {level: s0}} | ''
            readOnlyRootFilesystem | '' | securityContext: {readOnlyRootFilesystem: true}
            sysctls | securityContext: {sysctls: [{name: a, value: b}]} | ''
            hostUsers | hostUsers: false | ''
            runtimeClassName | runtimeClassName: gvisor | ''
            limits | '' | resources: {limits: {memory: 1Gi}}
            limits | resources: {limits: {cpu: 1}} | ''
            sizeLimit | volumes: [{name: v, emptyDir: {sizeLimit: 1Gi}}] | ''
            medium | volumes: [{name: v, emptyDir: {medium: Memory}}] | ''
            readOnly | volumes: [{name: v, emptyDir: {}}] | volumeMounts: [{name: v, mountPath: v, readOnly: true}]
            hostIP | '' | ports: [{containerPort: 1, hostIP: 127.0.0.1}]
            """)
    void aProtectionThatTheNodeLacksKeepsThePodFromStarting(String name, String pod, String container)
            throws IOException {
        assertThat(run(pod, container, "echo ran")).contains("cannot enforce", "--ignore-protections " + name);

        pods.ignoredProtections.add(name);
        assertThat(run(pod, container, "echo ran")).isEqualTo("ran\n");
    }

    @Test
    void valuesThatAskForNoProtectionDoNotMatter() throws IOException {
        String context = "{readOnlyRootFilesystem: false, seccompProfile: {type: Unconfined}, seLinuxOptions: {}}";

        assertThat(run("hostUsers: true", "securityContext: " + context, "echo ran"))
                .isEqualTo("ran\n");
    }

    @Test
    void aPodRunsOnlyWhileNoNetworkPolicyRestrictsIt() throws IOException {
        String policy = "{metadata: {namespace: %s, name: deny}, spec: {podSelector: {matchLabels: {app: %s}},"
                + " policyTypes: [Ingress], ingress: [%s]}}";
        pods.networkPolicies.add(yaml(policy.formatted("other", "web", "")));
        pods.networkPolicies.add(yaml(policy.formatted("shop", "other", "")));
        PodWorker pod = pods.start("containers: [{name: main, command: [sleep, '600']}]");
        await(pod, "/containerStatuses/0/ready", "true");

        pods.networkPolicies.add(yaml(policy.formatted("shop", "web", "{ports: [{port: 1}]}")));
        await(pod, () -> status(pod).at(WAITING + "/message").asText().contains("NetworkPolicy deny"));

        pods.networkPolicies.add(yaml(policy.formatted("shop", "web", "{}")));
        await(pod, "/containerStatuses/0/ready", "true");
    }
}
