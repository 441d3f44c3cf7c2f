package io.althing.spring.propagation;

import io.althing.spring.transaction.CurrentTransaction;
import java.util.Map;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.WebClient;

/// Adds the headers of the current transaction to the requests of each `WebClient` that is made
/// with a builder of Spring Boot. The transaction is that of the thread that subscribes, such as
/// with `block()`.
public final class WebClientHeaders implements BeanPostProcessor {
    private static final ExchangeFilterFunction ADD = (request, next) -> {
        Map<String, String> headers = CurrentTransaction.headers();
        return next.exchange(
                headers.isEmpty()
                        ? request
                        : ClientRequest.from(request)
                                .headers(all -> headers.forEach(all::set))
                                .build());
    };

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        return bean instanceof WebClient.Builder builder ? builder.filter(ADD) : bean;
    }
}
