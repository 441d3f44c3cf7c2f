package io.althing.spring.propagation;

import io.althing.client.transaction.Transactions;
import io.althing.spring.transaction.CurrentTransaction;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;

/// Lets the code of a request take part in the transaction of its caller.
public final class TransactionFilter implements Filter {
    private final Transactions transactions;

    public TransactionFilter(Transactions transactions) {
        this.transactions = transactions;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (!(request instanceof HttpServletRequest http)) {
            chain.doFilter(request, response);
            return;
        }
        try {
            CurrentTransaction.receive(transactions, http::getHeader, () -> {
                chain.doFilter(request, response);
                return null;
            });
        } catch (IOException | ServletException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new ServletException(e);
        }
    }
}
