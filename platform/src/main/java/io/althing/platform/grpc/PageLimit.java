package io.althing.platform.grpc;

/// The number of items on a page of a list in the native API.
public final class PageLimit {
    public static final int DEFAULT = 100;
    public static final int MAX = 1000;

    private PageLimit() {}

    /// @param requested the field `limit` of a request; 0 or less for the default
    public static int of(int requested) {
        return requested <= 0 ? DEFAULT : Math.min(requested, MAX);
    }
}
