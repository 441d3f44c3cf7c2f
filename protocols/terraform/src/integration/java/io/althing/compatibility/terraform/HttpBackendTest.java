package io.althing.compatibility.terraform;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.stack.HeldStackLock;
import io.althing.client.stack.RemoteStack;
import io.althing.client.stack.RunReporter;
import io.althing.client.stack.StackPlan;
import io.althing.client.stack.StackRun.StepStatus;
import io.althing.testkit.process.Polling;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The rules of the backend, with requests that the real clients send rarely or never.
class HttpBackendTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final StackCluster cluster = StackCluster.shared();
    private final String name = "rules/" + UUID.randomUUID();
    private final String path = "/terraform/state/" + name;
    private final RemoteStack stack = cluster.client().stack(name);

    static String state(String lineage, int serial, String value) {
        return """
            {"version": 4, "terraform_version": "1.11.5", "serial": %d, "lineage": "%s", "outputs": {},
             "resources": [{"mode": "managed", "type": "note", "name": "a", "instances": [
               {"attributes": {"text": "%s"}, "sensitive_attributes": []}]}]}
            """.formatted(serial, lineage, value);
    }

    static String lockInfo(String id) {
        return "{\"ID\":\"" + id + "\",\"Operation\":\"OperationTypeApply\",\"Who\":\"" + id + "@laptop\"}";
    }

    private HttpResponse<String> lock(String id) {
        return cluster.send("LOCK", path, lockInfo(id));
    }

    private int unlock(String id) {
        return cluster.send("UNLOCK", path, lockInfo(id)).statusCode();
    }

    private HttpResponse<String> post(String lockId, String state) {
        return cluster.send("POST", path + (lockId.isEmpty() ? "" : "?ID=" + lockId), state);
    }

    private HttpResponse<String> get() {
        return cluster.send("GET", path, "");
    }

    private static void expect(HttpResponse<String> response, int status, String... texts) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        Arrays.stream(texts).forEach(text -> assertThat(response.body()).contains(text));
    }

    @Test
    void requestsWhoseResponsesWereLostCanBeRepeated() {
        expect(get(), 404);
        for (int i = 0; i < 2; i++) {
            expect(lock("ann"), 200);
            expect(post("ann", state("x", 1, "one")), 200);
        }
        assertThat(unlock("ann")).isEqualTo(200);
        expect(lock("bob"), 200);

        assertThat(unlock("ann")).isEqualTo(200);
        assertThat(unlock("eve")).isEqualTo(409);
        assertThat(stack.describe().summary().lock().orElseThrow().id()).isEqualTo("bob");
        assertThat(stack.describe().versions()).hasSize(1);
        assertThat(get().body()).isEqualTo(state("x", 1, "one"));
    }

    @Test
    void wrongWritersAreRefusedAndTheHistorySaysWhy() {
        expect(post("", state("x", 5, "one")), 200);
        expect(post("", state("y", 6, "two")), 409, "lineage x", "--allow-push");
        expect(post("", state("x", 4, "two")), 409, "serial 5");
        expect(post("", state("x", 5, "two")), 409, "serial 5");
        expect(post("ann", state("x", 6, "two")), 409, "does not hold the lock");
        expect(post("", state("x", 6, "two").substring(0, 90)), 400, "JSON");
        expect(post("", "{}"), 400, "lineage");
        expect(cluster.send("POST", path, state("x", 6, "two"), "Content-MD5", "AAAA"), 400, "Content-MD5");
        expect(cluster.send("GET", "/terraform/state/a//b", ""), 400, "name of a stack");
        expect(lock("ann"), 200);
        expect(post("", state("x", 6, "two")), 423, "ann@laptop");
        expect(post("bob", state("x", 6, "two")), 423, "ann@laptop");
        expect(cluster.send("DELETE", path, ""), 423, "ann@laptop");
        unlock("ann");
        cluster.ctl("state policy " + name + " --require-lock");
        expect(post("", state("x", 6, "two")), 409, "lock_address");

        assertThat(get().body()).isEqualTo(state("x", 5, "one"));
        assertThat(cluster.ctl("state show " + name)).containsPattern("refused .*without the lock");
        assertThat(cluster.ctl("state history " + name)).containsPattern("write refused .*has the lineage x");

        cluster.ctl("state policy " + name + " --require-lock=false --allow-push");
        expect(post("", state("y", 1, "two")), 200);
        expect(post("", state("z", 1, "three")), 409);
    }

    @Test
    void theLockGoesToClientsInTheOrderOfTheirArrival() {
        expect(lock("ann"), 200);
        // Each attempt extends the time for the next one, to 20 s.
        for (int i = 0; i < 5; i++) {
            expect(lock("bob"), 423, "ann@laptop");
        }
        for (int i = 0; i < 5; i++) {
            expect(lock("cem"), 423, "ann@laptop");
        }
        assertThat(cluster.ctl("state show " + name)).containsPattern("lock +ann@.*\nwaiting +bob@.*\nwaiting +cem@");
        unlock("ann");

        expect(lock("cem"), 423, "bob@laptop", "is next");
        expect(lock("dan"), 423, "bob@laptop");
        expect(lock("bob"), 200);
        unlock("bob");
        expect(lock("cem"), 200);
    }

    @Test
    void aClientThatHasTriedOnlyOnceKeepsNoNewClientOut() {
        expect(cluster.send("POST", "/terraform/lock/" + name, lockInfo("ann")), 200);
        expect(lock("bob"), 423);
        expect(cluster.send("DELETE", "/terraform/lock/" + name, lockInfo("ann")), 200);

        expect(lock("cem"), 200);
    }

    @Test
    void thePolicyEndsALockAndTheAuditLogNamesIt() {
        expect(lock("ann"), 200);
        cluster.ctl("state policy " + name + " --lock-expiry 1");

        Polling.await(
                "the lock ends",
                TIMEOUT,
                () -> stack.describe().summary().lock().isEmpty());

        expect(post("ann", state("x", 1, "late")), 409, "expired");
        assertThat(cluster.ctl("state history " + name)).containsPattern("lock expired .*ann@laptop");
        assertThat(cluster.ctl("audit -o json")).containsPattern("state.expire.*" + name + ".*lock ann of ann@laptop");
    }

    @Test
    void theHistoryHasOneVersionForEachLockAndOneCanBeRestored() {
        post("", state("x", 1, "one"));
        lock("ann");
        post("ann", state("x", 2, "half"));
        post("ann", state("x", 3, "two"));
        assertThat(cluster.run("state", "restore", name, "1", "--yes").output()).contains("locked by ann@laptop");
        unlock("ann");

        assertThat(stack.describe().versions())
                .extracting(version -> version.serial())
                .containsExactly(3L, 1L);
        assertThat(cluster.ctl("state diff " + name))
                .isEqualTo("version 1 -> version 3\n~ note.a\n    ~ text = \"one\" -> \"two\"\n");

        cluster.ctl("state restore " + name + " 1 --yes");

        assertThat(get().body()).isEqualToIgnoringWhitespace(state("x", 4, "one"));
        assertThat(cluster.ctl("state pull " + name + " --version 3")).isEqualTo(state("x", 3, "two"));
        assertThat(cluster.ctl("state history " + name)).contains("restore of version 1");
        cluster.ctl("state delete " + name + " --yes");
        expect(get(), 404);
    }

    /// With `-Dalthing.effort=10`, the state has 100 MB.
    @Test
    @Tag("thorough")
    void aLargeStateGoesThroughBothProtocols() {
        byte[] noise = new byte[7_500_000 * Math.min(10, Integer.getInteger("althing.effort", 1))];
        new Random(1).nextBytes(noise);
        String value = Base64.getEncoder().encodeToString(noise);

        expect(post("", state("x", 1, value)), 200);
        assertThat(Arrays.mismatch(
                        stack.read().orElseThrow(), state("x", 1, value).getBytes(UTF_8)))
                .isEqualTo(-1);
        stack.push(state("x", 2, value).getBytes(UTF_8), Duration.ZERO);
        assertThat(get().body().equals(state("x", 2, value))).isTrue();
    }

    @Test
    void terraformIsKeptOutUntilTheJournalOfAnInterruptedApplyIsInTheState() {
        HeldStackLock killed = stack.lock("apply", Duration.ZERO);
        expect(lock("ann"), 423, killed.id());
        killed.append(List.of("intent".getBytes(UTF_8), new byte[1 << 20], "outcome".getBytes(UTF_8)));
        killed.startRun("apply", "", "", List.of());
        cluster.client()
                .leases()
                .revoke(stack.describe().summary().lock().orElseThrow().lease())
                .await();

        assertThatThrownBy(() -> killed.append(List.of(new byte[1]))).hasMessageContaining("does not hold the lock");
        killed.close();
        expect(lock("ann"), 423, "ctl stack recover");
        expect(post("", state("x", 1, "one")), 409, "ctl stack recover");
        assertThat(cluster.ctl("state list " + name)).contains("an apply was interrupted");
        assertThat(cluster.ctl("state run " + name)).contains(": interrupted");

        try (HeldStackLock lock = stack.lock("recover", Duration.ZERO)) {
            assertThat(stack.journal())
                    .containsExactly("intent".getBytes(UTF_8), new byte[1 << 20], "outcome".getBytes(UTF_8));
            lock.write(state("x", 1, "recovered").getBytes(UTF_8), true);
        }
        expect(lock("ann"), 200);
    }

    @Test
    void aRunShowsItsStepsAndUsesUpItsPlan() {
        StackPlan plan = stack.submitPlan("digest", 0, "2 to add", "+ note.a");
        StackPlan other = stack.submitPlan("other", 0, "1 to add", "+ note.b");
        assertThat(stack.submitPlan("digest", 0, "2 to add", "+ note.a")).isEqualTo(plan);
        cluster.ctl("state approve " + name + " 1");
        assertThat(cluster.ctl("state plans " + name + " 1")).contains("approved", "+ note.a");

        try (HeldStackLock lock = stack.lock("apply", Duration.ZERO)) {
            RunReporter run = lock.startRun(
                    "apply",
                    "digest",
                    "+ note.a",
                    List.of(
                            new RunReporter.Step("1", "note.a", "create", List.of()),
                            new RunReporter.Step("2", "note.b", "create", List.of("1"))));
            run.update("1", StepStatus.RUNNING, "");
            run.update("1", StepStatus.FAILED, "the disk is full");
            run.update("2", StepStatus.SKIPPED, "note.a");
            lock.write(state("x", 1, "one").getBytes(UTF_8), true);
            run.finish(false, "1 failed");
        }

        assertThat(cluster.ctl("state run " + name))
                .containsPattern(
                        "note.a +create +failed +the disk is full\nnote.b +create +skipped +because of note.a");
        assertThat(stack.plan(plan.number()).status()).isEqualTo(StackPlan.Status.APPLIED);
        assertThat(cluster.run("state", "approve", name, "" + other.number()).output())
                .contains("superseded");
    }
}
