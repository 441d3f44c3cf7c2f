package io.althing.feature.kubernetes.api;

import org.jspecify.annotations.Nullable;

/// The query parameters of a list or a watch. A string parameter that is absent is the empty
/// string.
///
/// @param limit the maximum number of objects that a list returns; 0 for no limit
/// @param sendInitialEvents the parameter of this name; null if it is absent
public record ListOptions(
        String labelSelector,
        String fieldSelector,
        String resourceVersion,
        String resourceVersionMatch,
        long limit,
        String continueToken,
        @Nullable Boolean sendInitialEvents) {
    /// Selects all objects of the latest state.
    public static final ListOptions ALL = selecting("", "");

    public static ListOptions selecting(String labelSelector, String fieldSelector) {
        return new ListOptions(labelSelector, fieldSelector, "", "", 0, "", null);
    }

    /// Returns a copy that reads at a revision.
    ///
    /// @param match the `resourceVersionMatch`: empty, `Exact` or `NotOlderThan`
    public ListOptions at(long revision, String match) {
        return new ListOptions(
                labelSelector, fieldSelector, Long.toString(revision), match, limit, continueToken, sendInitialEvents);
    }

    public ListOptions page(long limit, String continueToken) {
        return new ListOptions(
                labelSelector,
                fieldSelector,
                resourceVersion,
                resourceVersionMatch,
                limit,
                continueToken,
                sendInitialEvents);
    }
}
