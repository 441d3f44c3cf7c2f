package io.althing.platform.grpc;

import io.althing.store.data.Limit;

/// The default and the maximum page size of lists in the native API.
public final class PageLimit {
    public static final int DEFAULT = 100;

    @Limit(of = "rows in one page of a list", per = Limit.Per.REQUEST, beyond = "the page has a token for the next")
    public static final int MAX = 1000;

    private PageLimit() {}

    /// Returns the page size to use for a request, at most [#MAX].
    ///
    /// @param requested the request's field `limit`; 0 or less for [#DEFAULT]
    public static int of(int requested) {
        return requested <= 0 ? DEFAULT : Math.min(requested, MAX);
    }
}
