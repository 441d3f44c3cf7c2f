package io.althing.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.HeldLocksGrpc;
import io.althing.api.v1.ListHeldLocksRequest;
import io.althing.api.v1.ListHeldLocksResponse;
import io.althing.api.v1.ReleaseHeldLockRequest;
import io.althing.api.v1.ReleaseHeldLockResponse;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RetryModeTest {
    private static final Status NO_MAJORITY = Status.UNAVAILABLE.withDescription("etcdserver: request timed out");

    private static final Pattern DECLARATION =
            Pattern.compile("(?m)^service (\\w+)|^  rpc (\\w+)\\(\\w+\\) returns \\(\\w+\\) \\{[^}]*access: (\\w+)");

    /// Returns the permission that each unary method declares.
    private static Map<String, String> permissions() throws IOException {
        Map<String, String> all = new TreeMap<>();
        try (Stream<Path> files = Files.list(Path.of("../../api/src/main/proto/althing/v1"))) {
            for (Path file : files.toList()) {
                String service = "";
                for (Matcher found = DECLARATION.matcher(Files.readString(file)); found.find(); ) {
                    if (found.group(1) != null) {
                        service = found.group(1);
                    } else {
                        all.put(service + "/" + found.group(2), found.group(3));
                    }
                }
            }
        }
        return all;
    }

    @Test
    void theReadsAgreeWithTheDeclaredPermissions() throws IOException {
        Map<String, String> all = permissions();
        assertThat(all.keySet())
                .filteredOn(name -> RetryMode.of("althing.v1." + name) == RetryMode.READ)
                .filteredOn(name -> all.getOrDefault(name, "").contains("WRITE"))
                .as("reads that only writers may make")
                .containsExactly("Configs/Check", "Shards/GetMap", "Shards/GetOutcome", "Tasks/GetCreation");
        assertThat(all.keySet())
                .filteredOn(name -> RetryMode.of("althing.v1." + name) == RetryMode.WRITE)
                .filteredOn(name -> all.getOrDefault(name, "").equals("READ"))
                .as("writes that readers may make")
                .containsExactly("Configs/Report");
    }

    @Test
    void onlyAWriteMayHaveTakenEffect() throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new HeldLocksGrpc.HeldLocksImplBase() {
                    @Override
                    public void list(ListHeldLocksRequest request, StreamObserver<ListHeldLocksResponse> call) {
                        call.onError(NO_MAJORITY.asRuntimeException());
                    }

                    @Override
                    public void release(ReleaseHeldLockRequest request, StreamObserver<ReleaseHeldLockResponse> call) {
                        call.onError(NO_MAJORITY.asRuntimeException());
                    }
                })
                .build()
                .start();
        var options = AlthingOptions.defaults().timeout(Duration.ofSeconds(60)).lazily();
        List<String> endpoints = List.of("127.0.0.1:" + server.getPort());
        try (Althing althing = Althing.connect(endpoints, options);
                Althing hasty = Althing.connect(endpoints, options.timeout(Duration.ofMillis(300)))) {
            var release = ReleaseHeldLockRequest.getDefaultInstance();
            assertThatThrownBy(() -> althing.call(HeldLocksGrpc.getReleaseMethod(), release)
                            .await())
                    .isInstanceOf(UnknownOutcomeException.class);
            var list = ListHeldLocksRequest.getDefaultInstance();
            assertThatThrownBy(() ->
                            hasty.call(HeldLocksGrpc.getListMethod(), list).await())
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageStartingWith("list of locks had no answer")
                    .hasMessageContaining("majority")
                    .hasMessageNotContaining("effect");
        } finally {
            server.shutdownNow();
        }
    }
}
