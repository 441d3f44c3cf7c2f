package io.althing.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The barrier and the requests that docs/use/transactions.md gives for other languages, with
/// `participant/bank.py`.
@AlthingTest(members = 1, flags = "--participant-networks=127.0.0.0/8")
@Timeout(120)
@Tag("extended")
class BankWithoutSdkTest {
    private static final Pattern DOCUMENTED_SAGA = Pattern.compile("transactions/begin -d '([^']*)'");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Process> banks = new ArrayList<>();
    private String bank;
    private long beganMillis = 1;

    @TempDir
    Path folder;

    @BeforeEach
    void open() throws IOException {
        bank = startBank();
    }

    @AfterEach
    void close() {
        http.close();
        banks.forEach(each -> each.destroyForcibly().onExit().join());
    }

    /// Returns its URL.
    private String startBank() throws IOException {
        String python = ForeignPrograms.pythonWith("sqlite3").toString();
        Process process = ChildProgram.of(python, "participant/bank.py", "0", folder + "/" + banks.size() + ".db")
                .errorsTo(folder.resolve(banks.size() + ".log"))
                .startPiped();
        banks.add(process);
        return process.inputReader().readLine();
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static HttpRequest.Builder post(URI uri, String body) {
        return HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(body));
    }

    private void assertAccount(String url, int balance, int frozen) throws Exception {
        assertThat(send(HttpRequest.newBuilder(URI.create(url))).body())
                .isEqualTo("{\"balance\": " + balance + ", \"frozen\": " + frozen + "}");
    }

    /// Makes a call as the cluster does, and returns the status.
    private int call(String transaction, String path, String direction, int amount) throws Exception {
        return send(post(URI.create(bank + path), input(amount))
                        .header("Althing-Began", Long.toString(beganMillis))
                        .header("Althing-Transaction", transaction)
                        .header("Althing-Branch", "account")
                        .header("Althing-Kind", path.startsWith("/freeze") ? "tcc" : "saga")
                        .header("Althing-Direction", direction))
                .statusCode();
    }

    private static String input(int amount) {
        return "{\"amount\": " + amount + "}";
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /// Runs the saga of the document with another amount, and returns its description.
    private String transfer(TestCluster cluster, String to, int amount) throws Exception {
        var documented = DOCUMENTED_SAGA.matcher(Files.readString(Path.of("../docs/use/transactions.md")));
        assertThat(documented.find()).isTrue();
        String id = "transfer-of-" + amount;
        String saga = documented
                .group(1)
                .replace("transfer-17", id)
                .replace("http://127.0.0.1:7101", bank)
                .replace("http://127.0.0.1:7102", to)
                .replace(base64(input(100)), base64(input(amount)));
        URI api = cluster.endpoint(cluster.leader()).resolve("/althing/v1/transactions/");
        assertThat(send(post(api.resolve("begin"), saga)).body()).contains("revision");
        return send(post(api.resolve("get"), "{\"id\": \"" + id + "\", \"wait_millis\": 60000}"))
                .body();
    }

    @Test
    @Tag("thorough")
    void aRefusedWithdrawalIsNotPaidBack(TestCluster cluster) throws Exception {
        String other = startBank();
        assertThat(transfer(cluster, other, 500)).contains("\"ROLLED_BACK\"", "the balance is too low");
        assertAccount(bank, 100, 0);
        assertThat(transfer(cluster, other, 100)).contains("\"COMMITTED\"");
        assertAccount(bank, 0, 0);
        assertAccount(other, 200, 0);
    }

    @Test
    void repeatedAndLateCallsHaveNoEffect() throws Exception {
        assertThat(call("repeated", "/withdraw", "forward", 10)).isEqualTo(200);
        assertThat(call("repeated", "/withdraw", "forward", 10)).isEqualTo(200);
        assertAccount(bank, 90, 0);
        assertThat(call("repeated", "/withdraw/undo", "backward", 10)).isEqualTo(200);
        assertThat(call("repeated", "/withdraw/undo", "backward", 10)).isEqualTo(200);
        assertThat(call("repeated", "/withdraw", "forward", 10)).isEqualTo(409);

        assertThat(call("late", "/withdraw/undo", "backward", 20)).isEqualTo(200);
        assertThat(call("late", "/withdraw", "forward", 20)).isEqualTo(409);
        assertAccount(bank, 100, 0);

        assertThat(call("refused", "/withdraw", "forward", 150)).isEqualTo(409);
        assertThat(call("salary", "/deposit", "forward", 100)).isEqualTo(200);
        assertThat(call("refused", "/withdraw", "forward", 150)).isEqualTo(409);
        assertAccount(bank, 200, 0);
    }

    @Test
    void aSecondRunOfAnIdUndoesNothing() throws Exception {
        assertThat(call("transfer", "/withdraw", "forward", 30)).isEqualTo(200);
        assertThat(call("order", "/freeze", "try", 20)).isEqualTo(200);
        assertThat(call("order", "/freeze/confirm", "forward", 20)).isEqualTo(200);
        assertThat(call("order", "/freeze/cancel", "backward", 20)).isEqualTo(200);
        for (beganMillis = 2; beganMillis <= 3; beganMillis++) {
            assertThat(call("transfer", "/withdraw", "forward", 30)).isEqualTo(200);
            assertThat(call("transfer", "/withdraw/undo", "backward", 30)).isEqualTo(200);
        }
        assertAccount(bank, 50, 0);
    }

    @Test
    void onlyWhatWasTriedIsConfirmedOrCancelled() throws Exception {
        assertThat(call("refused", "/freeze", "try", 500)).isEqualTo(409);
        assertThat(call("refused", "/freeze/confirm", "forward", 500)).isEqualTo(409);
        assertThat(call("refused", "/freeze/cancel", "backward", 500)).isEqualTo(200);
        assertThat(call("slow", "/freeze/confirm", "forward", 30)).isEqualTo(409);
        assertAccount(bank, 100, 0);

        assertThat(call("slow", "/freeze", "try", 30)).isEqualTo(200);
        assertAccount(bank, 70, 30);
        assertThat(call("slow", "/freeze/confirm", "forward", 30)).isEqualTo(200);
        assertThat(call("slow", "/freeze/confirm", "forward", 30)).isEqualTo(200);
        assertAccount(bank, 70, 0);
    }
}
