package io.althing.protocol.seata.connection;

import io.althing.feature.transactions.service.TransactionAccess;
import io.althing.platform.ProtocolContext;
import io.althing.protocol.seata.transaction.Requests;
import java.util.concurrent.atomic.LongAdder;

/// What all connections of a member share. Any thread.
///
/// @param requests counts what clients have sent
public record SeataEnvironment(
        SeataAuthenticator authenticator, Requests transactions, Participants participants, LongAdder requests) {
    /// @param user see [SeataAuthenticator]
    public static SeataEnvironment start(ProtocolContext context, String user) {
        return new SeataEnvironment(
                new SeataAuthenticator(context, user),
                new Requests(context),
                new Participants(new TransactionAccess(context)),
                new LongAdder());
    }
}
