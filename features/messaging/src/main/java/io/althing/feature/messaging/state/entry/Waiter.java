package io.althing.feature.messaging.state.entry;

/// A request for messages that waits, or that is served now.
///
/// @param id of its delivery
/// @param lease it waits until this one ends; 0 for none
/// @param endsWithLease whether its delivery also does
public record Waiter(
        long id, int messagesMax, int bytesMax, long expiresAfterMillis, long lease, boolean endsWithLease) {}
