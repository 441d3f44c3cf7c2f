package io.althing.client.messaging;

/// How a client ends one of its consumers. All consumers stop before the client waits for the first
/// one, so that none begins new messages while the client closes.
///
/// @param stop accepts no further messages, and returns those that have not begun; does not block
/// @param close waits for the running handlers, and disconnects
record RunningConsumer(Runnable stop, Runnable close) {}
