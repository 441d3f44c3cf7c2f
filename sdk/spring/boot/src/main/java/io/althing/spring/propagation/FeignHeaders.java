package io.althing.spring.propagation;

import feign.RequestInterceptor;
import feign.RequestTemplate;
import io.althing.spring.transaction.CurrentTransaction;

/// Adds the headers of the current transaction to the requests of Feign's clients.
public final class FeignHeaders implements RequestInterceptor {
    @Override
    public void apply(RequestTemplate template) {
        CurrentTransaction.headers().forEach(template::header);
    }
}
