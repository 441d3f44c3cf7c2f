package io.althing.spring.propagation;

import io.althing.spring.transaction.CurrentTransaction;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.web.client.RestClient;

/// Adds the headers of the current transaction to the requests of each `RestClient` that is made
/// with a builder of Spring Boot.
public final class RestClientHeaders implements BeanPostProcessor {
    private static final ClientHttpRequestInterceptor ADD = (request, body, execution) -> {
        CurrentTransaction.headers().forEach(request.getHeaders()::set);
        return execution.execute(request, body);
    };

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        return bean instanceof RestClient.Builder builder ? builder.requestInterceptor(ADD) : bean;
    }
}
