package io.althing.feature.kubernetes.api;

import org.jspecify.annotations.Nullable;

/// The parameters of a list or a watch, as in the query of a request. An absent text is empty.
///
/// @param limit most objects of a list; 0 for all
/// @param sendInitialEvents null if it is absent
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

    /// @param match empty, `Exact` or `NotOlderThan`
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
