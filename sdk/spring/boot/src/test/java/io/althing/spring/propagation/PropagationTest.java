package io.althing.spring.propagation;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import feign.Feign;
import feign.RequestLine;
import io.althing.api.v1.ParticipantAnswer;
import io.althing.api.v1.ParticipantCall;
import io.althing.api.v1.ParticipantGrpc;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.transaction.Call;
import io.althing.client.transaction.OpenTransaction;
import io.althing.client.transaction.TransactionKind;
import io.althing.client.transaction.Transactions;
import io.althing.spring.transaction.CurrentTransaction;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServlet;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/// Each kind of client carries the transaction to a server, which tells what it got. To pass on a
/// transaction needs no cluster.
@Timeout(60)
class PropagationTest {
    private static final String ID = "order 17 für München";
    private static final String NONE = "none";

    private final Althing althing =
            Althing.connect(List.of("127.0.0.1:1"), AlthingOptions.defaults().lazily());
    private final Transactions transactions = althing.transactions();
    private HttpServer server;
    private String url;

    /// A client of Feign.
    interface Service {
        @RequestLine("GET /")
        String get();
    }

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        url = "http://127.0.0.1:" + server.getAddress().getPort() + "/";
    }

    @AfterEach
    void close() {
        server.stop(0);
        althing.close();
    }

    private static String current() {
        return CurrentTransaction.get().map(OpenTransaction::id).orElse(NONE);
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String id = CurrentTransaction.receive(
                    transactions, exchange.getRequestHeaders()::getFirst, PropagationTest::current);
            byte[] body = id.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/plain;charset=utf-8");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    private void assertCarried(Callable<String> request) throws Exception {
        OpenTransaction open = transactions.join(Call.of(ID, "", TransactionKind.TCC, Call.Direction.TRY));
        assertThat(CurrentTransaction.call(open, request)).isEqualTo(ID);
        assertThat(request.call()).isEqualTo(NONE);
    }

    @Test
    void restClient() throws Exception {
        RestClient.Builder builder = RestClient.builder();
        new RestClientHeaders().postProcessAfterInitialization(builder, "builder");
        RestClient client = builder.build();
        assertCarried(() -> client.get().uri(url).retrieve().body(String.class));
    }

    @Test
    @Tag("extended")
    void webClient() throws Exception {
        WebClient.Builder builder = WebClient.builder().clientConnector(new JdkClientHttpConnector());
        new WebClientHeaders().postProcessAfterInitialization(builder, "builder");
        WebClient client = builder.build();
        assertCarried(
                () -> client.get().uri(url).retrieve().bodyToMono(String.class).block());
    }

    @Test
    void feign() throws Exception {
        Service service = Feign.builder().requestInterceptor(new FeignHeaders()).target(Service.class, url);
        assertCarried(service::get);
    }

    @Test
    void grpc() throws Exception {
        GrpcTransactions interceptor = new GrpcTransactions(transactions);
        Server grpc = InProcessServerBuilder.forName("propagation")
                .intercept(interceptor)
                .addService(new ParticipantGrpc.ParticipantImplBase() {
                    @Override
                    public void execute(ParticipantCall call, StreamObserver<ParticipantAnswer> responses) {
                        responses.onNext(ParticipantAnswer.newBuilder()
                                .setAnswer(current())
                                .build());
                        responses.onCompleted();
                    }
                })
                .build()
                .start();
        ManagedChannel channel = InProcessChannelBuilder.forName("propagation")
                .intercept(interceptor)
                .build();
        try {
            assertCarried(() -> ParticipantGrpc.newBlockingStub(channel)
                    .execute(ParticipantCall.getDefaultInstance())
                    .getAnswer());
        } finally {
            channel.shutdownNow();
            grpc.shutdownNow();
        }
    }

    @Test
    void servlets() throws Exception {
        TransactionFilter filter = new TransactionFilter(transactions);
        assertCarried(() -> {
            MockHttpServletRequest request = new MockHttpServletRequest();
            CurrentTransaction.headers().forEach(request::addHeader);
            String[] seen = new String[1];
            MockFilterChain chain = new MockFilterChain(new HttpServlet() {
                @Override
                public void service(ServletRequest any, ServletResponse none) {
                    seen[0] = current();
                }
            });
            Thread thread = Thread.ofVirtual().start(() -> filter(filter, request, chain));
            thread.join();
            return seen[0];
        });
    }

    private static void filter(TransactionFilter filter, MockHttpServletRequest request, MockFilterChain chain) {
        try {
            filter.doFilter(request, new MockHttpServletResponse(), chain);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
