package io.althing.protocol.seata.connection;

import io.althing.feature.transactions.service.TransactionAccess;
import io.althing.platform.ProtocolContext;
import io.althing.protocol.seata.transaction.Requests;
import java.util.concurrent.atomic.LongAdder;

/// The objects that all Seata connections of a member share. Thread-safe.
///
/// @param requests counts the messages that clients have sent, including heartbeats
public record SeataEnvironment(
        SeataAuthenticator authenticator, Requests transactions, Participants participants, LongAdder requests) {

    public static SeataEnvironment start(ProtocolContext context) {
        return new SeataEnvironment(
                new SeataAuthenticator(context.authentication("seata")),
                new Requests(context),
                new Participants(new TransactionAccess(context)),
                new LongAdder());
    }
}
