package io.althing.spring.boot;

import io.althing.client.Althing;
import io.althing.client.transaction.TransactionOptions;
import io.althing.client.transaction.Transactions;
import io.althing.spring.json.JsonCodec;
import io.althing.spring.transaction.Barrier;
import io.althing.spring.transaction.ClusterBarrier;
import io.althing.spring.transaction.DatabaseBarrier;
import io.althing.spring.transaction.Sagas;
import io.althing.spring.transaction.TransactionMethods;
import io.althing.spring.transaction.TransactionalOutbox;
import io.althing.spring.transaction.TryMethods;
import javax.sql.DataSource;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;

/// Transactions across services, with `@Saga`, `@Tcc` and an outbox.
@AutoConfiguration(
        after = AlthingAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration",
            "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
            // The same classes in Spring Boot 3.
            "org.springframework.boot.autoconfigure.jdbc.DataSourceTransactionManagerAutoConfiguration",
            "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration"
        })
@ConditionalOnBean(Althing.class)
public final class AlthingTransactionsAutoConfiguration {
    private static final String NAME = "spring.application.name";

    private static String application(AlthingProperties properties, Environment environment, String otherwise) {
        String named = properties.transactions().application();
        String name = named == null ? environment.getProperty(NAME, "") : named;
        return name.isEmpty() ? otherwise : name;
    }

    /// Provides the API for transactions. It has no destroy method, because it is closed with the
    /// client.
    @Bean(destroyMethod = "")
    @ConditionalOnMissingBean
    Transactions althingTransactions(Althing althing, AlthingProperties properties, Environment environment) {
        return althing.transactions().with(TransactionOptions.of(application(properties, environment, "application")));
    }

    /// Adds the database barrier and the optional outbox if the application has a single data
    /// source.
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({DataSourceUtils.class, PlatformTransactionManager.class})
    @ConditionalOnSingleCandidate(DataSource.class)
    static class WithDatabase {
        @Bean
        @ConditionalOnMissingBean(Barrier.class)
        @ConditionalOnSingleCandidate(PlatformTransactionManager.class)
        DatabaseBarrier althingBarrier(DataSource dataSource, PlatformTransactionManager transactionManager) {
            return new DatabaseBarrier(dataSource, transactionManager);
        }

        @Bean
        @ConditionalOnMissingBean
        @ConditionalOnBooleanProperty("althing.transactions.outbox")
        TransactionalOutbox althingOutbox(Transactions transactions, DataSource dataSource) {
            return new TransactionalOutbox(transactions, dataSource);
        }
    }

    /// Enables `@Saga`, `@Tcc` and `@Try`, which store method arguments as JSON.
    @Configuration(proxyBeanMethods = false)
    static class WithAnnotations {
        private static Barrier barrier(ObjectProvider<Barrier> ofDatabase, Transactions transactions) {
            return ofDatabase.getIfAvailable(() -> new ClusterBarrier(transactions));
        }

        private static JsonCodec json(ObjectProvider<JsonCodec> configured) {
            return configured.getIfAvailable(() -> JsonCodec.MISSING);
        }

        @Bean
        @ConditionalOnMissingBean
        Sagas althingSagas(
                Transactions transactions,
                ListableBeanFactory beans,
                ObjectProvider<Barrier> barrier,
                ObjectProvider<JsonCodec> json) {
            return new Sagas(transactions, beans, barrier(barrier, transactions), json(json));
        }

        @Bean
        @ConditionalOnMissingBean
        TryMethods althingTryMethods(
                Transactions transactions,
                AlthingProperties properties,
                Environment environment,
                ObjectProvider<Barrier> barrier,
                ObjectProvider<JsonCodec> json) {
            return new TryMethods(
                    transactions, application(properties, environment, ""), barrier(barrier, transactions), json(json));
        }

        /// Static, so that this configuration is not created before other bean post-processors.
        @Bean
        static TransactionMethods althingTransactionMethods(
                ObjectProvider<Transactions> transactions, ObjectProvider<TryMethods> tryMethods) {
            return new TransactionMethods(transactions::getObject, tryMethods::getObject);
        }
    }
}
