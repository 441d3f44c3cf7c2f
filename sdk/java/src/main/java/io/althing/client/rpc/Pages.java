package io.althing.client.rpc;

import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Joins the pages of a listing.
public final class Pages {
    private Pages() {}

    /// Returns the items of all pages. The first page is requested now, and each further page when
    /// the stream reaches it.
    ///
    /// @param request requests the page with a token, which is empty for the first page
    /// @param nextToken returns the token of the next page, which is empty after the last page
    public static <P, T> Stream<T> stream(
            Function<String, Answer<P>> request, Function<P, List<T>> items, Function<P, String> nextToken) {
        return Stream.iterate(
                        Optional.of(request.apply("").await()),
                        Optional::isPresent,
                        page -> page.map(nextToken)
                                .filter(token -> !token.isEmpty())
                                .map(request)
                                .map(Answer::await))
                .flatMap(page -> items.apply(page.orElseThrow()).stream());
    }

    /// Returns the items of all pages of a method that only reads.
    public static <Q, P, T> Stream<T> read(
            Rpc rpc,
            MethodDescriptor<Q, P> method,
            Function<String, Q> request,
            Function<P, List<T>> items,
            Function<P, String> nextToken) {
        return stream(token -> rpc.read(method, request.apply(token), page -> page), items, nextToken);
    }
}
