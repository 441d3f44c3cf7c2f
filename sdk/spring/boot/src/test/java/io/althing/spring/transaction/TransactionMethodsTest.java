package io.althing.spring.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.althing.client.transaction.Call;
import io.althing.client.transaction.Message;
import io.althing.client.transaction.OpenTransaction;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionDescription;
import io.althing.client.transaction.Transactions;
import io.althing.client.transaction.jdbc.JdbcSchema;
import io.althing.spring.boot.Contexts;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.client.RestClient;

/// Annotated methods in a real application context, with a cluster and a database.
@AlthingTest
@Timeout(120)
class TransactionMethodsTest {
    /// Reserves pieces of an item.
    static class Stock {
        private final JdbcTemplate database;

        Stock(DataSource dataSource) {
            this.database = new JdbcTemplate(dataSource);
        }

        @Try(confirm = "sell", cancel = "release")
        public void reserve(String item, int pieces) {
            database.update("UPDATE stock SET free = free - ?, reserved = reserved + ?", pieces, pieces);
            if (pieces > 10) {
                throw new IllegalArgumentException(item + " is sold out");
            }
        }

        public void sell(String item, int pieces) {
            database.update("UPDATE stock SET reserved = reserved - ?, sold = sold + ?", pieces, pieces);
        }

        public void release(String item, int pieces) {
            database.update("UPDATE stock SET reserved = reserved - ?, free = free + ?", pieces, pieces);
        }
    }

    /// Begins transactions.
    static class Shop {
        private final Stock stock;
        private final RestClient client;
        private final TransactionalOutbox outbox;
        private final JdbcTemplate database;

        Shop(Stock stock, RestClient.Builder client, TransactionalOutbox outbox, DataSource dataSource) {
            this.stock = stock;
            this.client = client.build();
            this.outbox = outbox;
            this.database = new JdbcTemplate(dataSource);
        }

        @Tcc
        public String order(int... pieces) {
            for (int each : pieces) {
                stock.reserve("book", each);
            }
            return CurrentTransaction.get().map(OpenTransaction::id).orElseThrow();
        }

        @Tcc
        public void orderAndIgnoreAFailure() {
            stock.reserve("book", 2);
            assertThatThrownBy(() -> stock.reserve("book", 11)).hasMessage("book is sold out");
        }

        @Tcc
        public String orderFrom(URI service) {
            client.post().uri(service).retrieve().toBodilessEntity();
            return CurrentTransaction.get().map(OpenTransaction::id).orElseThrow();
        }

        @Transactional
        public void sendAndFail(Message message) {
            outbox.send(message);
            throw new IllegalStateException("failed after send");
        }

        @Transactional
        public void send(Message message) {
            database.update("UPDATE stock SET free = free - 1");
            outbox.send(message);
        }
    }

    record Purchase(int pieces, boolean isAllowed) {}

    /// Two steps; the second one may refuse.
    @Saga("purchase")
    static class PurchaseSaga {
        private final JdbcTemplate database;

        PurchaseSaga(DataSource dataSource) {
            this.database = new JdbcTemplate(dataSource);
        }

        @Step(value = 1, undo = "giveBack")
        public void take(Purchase purchase) {
            database.update("UPDATE stock SET free = free - ?, sold = sold + ?", purchase.pieces(), purchase.pieces());
        }

        public void giveBack(Purchase purchase) {
            database.update("UPDATE stock SET free = free + ?, sold = sold - ?", purchase.pieces(), purchase.pieces());
        }

        @Step(2)
        public Reply pay(Call call, Purchase purchase) {
            return purchase.isAllowed() ? Reply.done("paid " + call.transaction()) : Reply.refused("no money");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Application {
        @Bean
        DataSource dataSource() throws SQLException {
            JdbcDataSource dataSource = new JdbcDataSource();
            dataSource.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
            JdbcSchema.create(dataSource);
            JdbcTemplate database = new JdbcTemplate(dataSource);
            database.execute("CREATE TABLE stock (free INT, reserved INT, sold INT)");
            database.execute("INSERT INTO stock VALUES (100, 0, 0)");
            return dataSource;
        }

        @Bean
        PlatformTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        /// As Spring Boot does it.
        @Bean
        @Scope("prototype")
        RestClient.Builder restClientBuilder() {
            return RestClient.builder();
        }

        @Bean
        Stock stock(DataSource dataSource) {
            return new Stock(dataSource);
        }

        @Bean
        Shop shop(
                Stock stock,
                RestClient.Builder client,
                ObjectProvider<TransactionalOutbox> outbox,
                DataSource dataSource) {
            return new Shop(stock, client, outbox.getObject(), dataSource);
        }

        @Bean
        PurchaseSaga purchaseSaga(DataSource dataSource) {
            return new PurchaseSaga(dataSource);
        }
    }

    private static ApplicationContextRunner application(TestCluster cluster) {
        return Contexts.of(cluster)
                .withPropertyValues("althing.transactions.outbox=true", "spring.application.name=shop")
                .withUserConfiguration(Application.class);
    }

    private static String stock(ApplicationContext context) {
        return new JdbcTemplate(context.getBean(DataSource.class))
                .queryForObject("SELECT free || ' ' || reserved || ' ' || sold FROM stock", String.class);
    }

    @Test
    void aMethodWithTccConfirmsWhatItsParticipantsHaveReserved(TestCluster cluster) {
        application(cluster).run(context -> {
            Transactions transactions = context.getBean(Transactions.class);
            String id = context.getBean(Shop.class).order(2, 3);
            TransactionDescription end = transactions.whenOver(id).await();
            assertThat(end.isCommitted()).isTrue();
            assertThat(end.branches()).hasSize(2);
            assertThat(end.summary().application()).isEqualTo("shop");
            assertThat(stock(context)).isEqualTo("95 0 5");
        });
    }

    /// All applications without a name would get the same one, and the cluster could call the wrong one.
    @Test
    void anApplicationWithTryNeedsAName(TestCluster cluster) {
        application(cluster)
                .withPropertyValues("spring.application.name=")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("set spring.application.name"));
    }

    @Test
    void anExceptionCancelsWhatWasReserved(TestCluster cluster) {
        application(cluster).run(context -> {
            Shop shop = context.getBean(Shop.class);
            assertThatThrownBy(() -> shop.order(2, 11))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("book is sold out");
            Polling.await(
                    "the reservation is cancelled",
                    Duration.ofSeconds(60),
                    () -> stock(context).equals("100 0 0"));
            assertThatThrownBy(() -> context.getBean(Stock.class).reserve("book", 1))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("call it from a method with @Tcc");
        });
    }

    @Test
    void anExceptionOfTryRollsBackAlsoIfItIsCaught(TestCluster cluster) {
        application(cluster).run(context -> {
            assertThatThrownBy(context.getBean(Shop.class)::orderAndIgnoreAFailure)
                    .hasMessageContaining("cannot be committed");
            Polling.await(
                    "the reservation is cancelled",
                    Duration.ofSeconds(60),
                    () -> stock(context).equals("100 0 0"));
        });
    }

    @Test
    void aSagaRunsTheStepsOfABeanAndUndoesThem(TestCluster cluster) {
        application(cluster).run(context -> {
            Sagas sagas = context.getBean(Sagas.class);
            TransactionDescription done = sagas.run(PurchaseSaga.class, "purchase-1", new Purchase(4, true))
                    .await();
            assertThat(done.isCommitted()).isTrue();
            assertThat(done.result("pay").utf8()).isEqualTo("paid purchase-1");
            assertThat(sagas.run(PurchaseSaga.class, "purchase-2", new Purchase(5, false))
                            .await()
                            .isCommitted())
                    .isFalse();
            assertThat(stock(context)).isEqualTo("96 0 4");
        });
    }

    @Test
    void anOutboxSendsOnlyWhatIsCommitted(TestCluster cluster) {
        application(cluster).run(context -> {
            Shop shop = context.getBean(Shop.class);
            Transactions transactions = context.getBean(Transactions.class);
            CompletableFuture<String> received = new CompletableFuture<>();
            transactions.participate("mail", call -> {
                received.complete(call.input().utf8());
                return Reply.done();
            });
            Message message = Message.to(Target.worker("mail", "written"));
            assertThatThrownBy(() -> shop.sendAndFail(message.body("never"))).hasMessage("failed after send");
            assertThatThrownBy(() -> context.getBean(TransactionalOutbox.class).send(message))
                    .hasMessageContaining("@Transactional");
            shop.send(message.body("hello"));
            assertThat(received.get(60, TimeUnit.SECONDS)).isEqualTo("hello");
        });
    }

    @Test
    void aRequestCarriesTheTransactionToAnotherService(TestCluster cluster) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        try {
            application(cluster).run(context -> {
                Transactions transactions = context.getBean(Transactions.class);
                Stock stock = context.getBean(Stock.class);
                server.createContext("/", exchange -> {
                    try (exchange) {
                        CurrentTransaction.receive(transactions, exchange.getRequestHeaders()::getFirst, () -> {
                            stock.reserve("book", 7);
                            return null;
                        });
                        exchange.sendResponseHeaders(204, -1);
                    } catch (Exception e) {
                        exchange.sendResponseHeaders(500, -1);
                    }
                });
                server.start();
                URI service =
                        URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
                String id = context.getBean(Shop.class).orderFrom(service);
                assertThat(transactions.whenOver(id).await().branches()).hasSize(1);
                assertThat(stock(context)).isEqualTo("93 0 7");
            });
        } finally {
            server.stop(0);
        }
    }

    /// Keeps no data in a database.
    static class Seats {
        private final List<String> events = new CopyOnWriteArrayList<>();

        @Try(confirm = "sell", cancel = "release")
        public void hold(int seat) {
            events.add("hold " + seat);
        }

        public void sell(int seat) {
            events.add("sell " + seat);
        }

        public void release(int seat) {
            events.add("release " + seat);
        }

        List<String> events() {
            return events;
        }
    }

    @Test
    void withoutADatabaseTheClusterKeepsTheBarrier(TestCluster cluster) {
        Contexts.of(cluster)
                .withPropertyValues("spring.application.name=seats")
                .withBean(Seats.class)
                .run(context -> {
                    assertThat(context).doesNotHaveBean(Barrier.class).doesNotHaveBean(TransactionalOutbox.class);
                    Seats seats = context.getBean(Seats.class);
                    Transactions transactions = context.getBean(Transactions.class);
                    try (OpenTransaction open = transactions.tcc()) {
                        CurrentTransaction.call(open, () -> {
                            seats.hold(7);
                            return null;
                        });
                        open.commit();
                        transactions.whenOver(open.id()).await();
                    }
                    assertThat(seats.events()).containsExactly("hold 7", "sell 7");
                });
        application(cluster).run(context -> assertThat(context).hasSingleBean(DatabaseBarrier.class));
    }
}
