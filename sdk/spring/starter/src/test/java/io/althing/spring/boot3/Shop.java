package io.althing.spring.boot3;

import io.althing.client.transaction.jdbc.JdbcSchema;
import io.althing.spring.config.AlthingConfigChanged;
import io.althing.spring.config.LiveProperties;
import io.althing.spring.leader.Leader;
import io.althing.spring.messaging.AlthingListener;
import io.althing.spring.transaction.Tcc;
import io.althing.spring.transaction.Try;
import java.sql.SQLException;
import java.time.LocalDate;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/// An application with a web server and a database. It calls itself through the registry.
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableConfigurationProperties(Shop.Limits.class)
class Shop {
    /// What has happened in the application.
    final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

    @ConfigurationProperties("limits")
    record Limits(int perSecond) {}

    record Order(String item, LocalDate day) {}

    @Bean
    @LoadBalanced
    RestClient.Builder restClientBuilder() {
        return RestClient.builder();
    }

    @EventListener
    void changed(AlthingConfigChanged change) {
        events.add(change);
    }

    @Component
    static class Stock {
        private final Shop shop;

        Stock(Shop shop, DataSource database) throws SQLException {
            this.shop = shop;
            JdbcSchema.create(database);
        }

        @Try(confirm = "sell", cancel = "release")
        public void reserve(Order order) {}

        public void sell(Order order) {
            shop.events.add("sold " + order);
        }

        public void release(Order order) {
            shop.events.add("released " + order);
        }
    }

    @RestController
    static class Counter {
        private final LiveProperties properties;
        private final Stock stock;

        @Value("${greeting}")
        private volatile String greeting;

        Counter(LiveProperties properties, Stock stock) {
            this.properties = properties;
            this.stock = stock;
        }

        @GetMapping("/greeting")
        String greeting() {
            return greeting + " " + properties.get(Limits.class).perSecond();
        }

        @PostMapping("/reservations")
        void reserve() {
            stock.reserve(new Order("book", LocalDate.EPOCH));
        }
    }

    @Component
    static class Orders {
        private final Shop shop;
        private final RestClient client;

        Orders(Shop shop, RestClient.Builder client) {
            this.shop = shop;
            this.client = client.build();
        }

        @Tcc
        public void order() {
            client.post().uri("http://shop/reservations").retrieve().toBodilessEntity();
        }

        @AlthingListener(topic = "orders", group = "billing")
        public void bill(Order order) {
            shop.events.add(order);
        }

        @Leader("reports")
        public void report() {
            shop.events.add("report");
        }
    }
}
