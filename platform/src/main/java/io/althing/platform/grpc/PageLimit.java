package io.althing.platform.grpc;

import io.althing.store.data.Limit;

/// The number of items on a page of a list in the native API.
public final class PageLimit {
    public static final int DEFAULT = 100;

    @Limit(of = "rows in one page of a list", beyond = "the page has a token for the next")
    public static final int MAX = 1000;

    private PageLimit() {}

    /// @param requested the field `limit` of a request; 0 or less for the default
    public static int of(int requested) {
        return requested <= 0 ? DEFAULT : Math.min(requested, MAX);
    }
}
