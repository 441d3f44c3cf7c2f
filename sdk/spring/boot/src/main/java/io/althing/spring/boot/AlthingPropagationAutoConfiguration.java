package io.althing.spring.boot;

import feign.RequestInterceptor;
import io.althing.client.transaction.Transactions;
import io.althing.spring.propagation.FeignHeaders;
import io.althing.spring.propagation.GrpcTransactions;
import io.althing.spring.propagation.RestClientHeaders;
import io.althing.spring.propagation.TransactionFilter;
import io.althing.spring.propagation.WebClientHeaders;
import jakarta.servlet.Filter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/// Propagates the current transaction to other services, through the HTTP and gRPC clients and
/// servers that the application has.
@AutoConfiguration(after = AlthingTransactionsAutoConfiguration.class)
@ConditionalOnBean(Transactions.class)
public final class AlthingPropagationAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    GrpcTransactions althingGrpcTransactions(Transactions transactions) {
        return new GrpcTransactions(transactions);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RestClient.class)
    static class WithRestClient {
        @Bean
        static RestClientHeaders althingRestClientHeaders() {
            return new RestClientHeaders();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebClient.class)
    static class WithWebClient {
        @Bean
        static WebClientHeaders althingWebClientHeaders() {
            return new WebClientHeaders();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RequestInterceptor.class)
    static class WithFeign {
        @Bean
        FeignHeaders althingFeignHeaders() {
            return new FeignHeaders();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Filter.class)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class WithServlets {
        @Bean
        @ConditionalOnMissingBean
        TransactionFilter althingTransactionFilter(Transactions transactions) {
            return new TransactionFilter(transactions);
        }
    }
}
