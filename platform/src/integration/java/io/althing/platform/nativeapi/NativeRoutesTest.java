package io.althing.platform.nativeapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.ParticipantGrpc;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.platform.gateway.JsonGateway;
import io.althing.platform.grpc.JsonRoute;
import io.althing.store.auth.Caller;
import io.althing.store.command.AuthChange;
import io.althing.store.data.Bytes;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The routes and policies that the `.proto` files declare.
@Tag("extended")
class NativeRoutesTest {
    private final SoloMember member = new SoloMember();
    private final ProtocolContext context = new ProtocolContext(member, TestOptions.DEFAULT);
    private final Protocol protocol = NativeFixture.start(context);
    private final JsonGateway gateway = new JsonGateway(
            protocol.services(), protocol.jsonRoutes(), member.condition().memory());

    @AfterEach
    void stop() {
        gateway.close();
        protocol.close();
        context.close();
        member.close();
    }

    private static final class Responses implements JsonGateway.Sink {
        private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        @Override
        public void answer(int httpStatus, String json, Runnable sent) {
            sent.run();
            received.add(httpStatus + " " + json);
        }

        @Override
        public void line(String json) {
            received.add("200 " + json);
        }

        @Override
        public void end() {
            received.add("end");
        }

        @Override
        public boolean isReady() {
            return true;
        }

        /// Skips the empty responses that only show that a stream is alive.
        String next() throws InterruptedException {
            String text = received.poll(20, TimeUnit.SECONDS);
            return "200 {\"result\":{}}\n".equals(text) ? next() : String.valueOf(text);
        }
    }

    /// @param body with apostrophes for quotation marks
    private Responses post(String path, String body) {
        var responses = new Responses();
        gateway.open("/althing/v1/" + path, null, body.replace('\'', '"'), responses);
        return responses;
    }

    @Test
    void everyRouteCallsAMethodOfTheSameTypeAndEveryMethodHasOne() {
        var served = protocol.services().stream()
                .flatMap(service -> service.getServiceDescriptor().getMethods().stream())
                .map(NativeRoutesTest::nameAndType)
                .toList();
        assertThat(protocol.jsonRoutes())
                .extracting(route -> nameAndType(route.method()))
                .containsExactlyInAnyOrderElementsOf(served);
        assertThat(gateway.paths())
                .contains("/althing/v1/rate-limits/take", "/althing/v1/locks/force-release", "/althing/v1/activity");
    }

    private static String nameAndType(MethodDescriptor<?, ?> method) {
        return method.getFullMethodName() + " " + method.getType();
    }

    @Test
    void everyRouteAnswersAnEmptyRequest() throws InterruptedException {
        for (JsonRoute route : protocol.jsonRoutes()) {
            var responses = new Responses();
            JsonGateway.Exchange exchange = gateway.open(route.path(), null, "{}", responses);
            assertThat(responses.received.poll(20, TimeUnit.SECONDS))
                    .as(route.path())
                    .matches("(?s)(200|400|404) .*");
            exchange.cancel();
        }
    }

    @Test
    void aStreamInBothDirectionsContinuesAfterItsRequests() throws InterruptedException {
        assertThat(post("messaging/save-topic", "{'topic':{'name':'t'}}").next())
                .startsWith("200");
        var consumer = post("messaging/consume", "{'topic':'t','group':'g','more_messages':2} {'more_bytes':100}");
        for (String body : List.of("b25l", "dHdv")) {
            var published = post("messaging/publish", "{'topic':'t','messages':[{'body':'" + body + "'}]}");
            assertThat(published.next()).startsWith("200");
            assertThat(consumer.next()).startsWith("200 {\"result\":").contains(body);
        }
    }

    @Test
    void aMethodWithoutAPermissionIsNotServed() {
        // Programs serve this one, so it has no policy.
        var undeclared = new ParticipantGrpc.ParticipantImplBase() {}.bindService();
        assertThatThrownBy(() -> new NativeMethods(List.of(undeclared), List.of()))
                .hasMessageContaining("althing.v1.Participant/Execute declares no permission");
    }

    @Test
    void twoMethodsCannotHaveOnePath() {
        ServerServiceDefinition locks = new LocksGrpc.LocksImplBase() {}.bindService();
        assertThatThrownBy(() -> new NativeMethods(List.of(locks, locks), List.of()))
                .hasMessageContaining("have the same path /althing/v1/locks/");
    }

    @Test
    void aCallWithoutALoginReachesNeitherTheServiceNorTheLog() throws InterruptedException {
        enableAuth();
        long logged = member.logged.get();
        for (String path : gateway.paths()) {
            assertThat(post(path.substring(NativeMethods.ROOT_PATH.length()), "{}")
                            .next())
                    .as(path)
                    .contains("user name is empty");
        }
        assertThat(member.logged).hasValue(logged);
    }

    @Test
    void aMemberThatIsBehindCatchesUpBeforeItRefuses() throws InterruptedException {
        enableAuth();
        Semaphore permit = member.block();
        member.write(new AuthChange.Disable().onBehalfOf(Caller.of("root")), _ -> {});
        Responses responses = post("sessions/open", "{}");
        permit.release();
        assertThat(responses.next()).startsWith("200");
    }

    private void enableAuth() {
        var done = new CompletableFuture<>();
        member.write(
                List.of(
                        new AuthChange.AddUser("root", ""),
                        new AuthChange.GrantRole("root", "root"),
                        new AuthChange.Enable(Bytes.utf8("0123456789abcdef0123456789abcdef"))),
                done::complete);
        done.join();
    }
}
