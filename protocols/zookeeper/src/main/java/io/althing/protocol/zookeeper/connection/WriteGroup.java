package io.althing.protocol.zookeeper.connection;

import io.althing.feature.zookeeper.state.SessionAttachment;
import io.althing.feature.zookeeper.state.TreeOperation;
import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.feature.zookeeper.state.ZooKeeperResponse;
import io.althing.protocol.zookeeper.wire.OpCode;
import io.althing.protocol.zookeeper.wire.Request;
import io.althing.protocol.zookeeper.wire.Response;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// A batch of writes from one connection. Either all writes are replicated, in order, or none is.
/// The next batch is sent only afterwards, so a failure never leaves a gap in the writes of a
/// session. Each write is still a separate change, which may be rejected on its own.
///
/// @param commands one command for each valid request, in order
record WriteGroup(List<Request> requests, List<Command> commands, List<Boolean> isValid) {

    static WriteGroup of(List<Request> requests, SessionAttachment session, Credentials credentials) {
        var commands = new ArrayList<Command>(requests.size());
        var isValid = new ArrayList<Boolean>(requests.size());
        for (Request request : requests) {
            List<TreeOperation> operations = TreeOperations.of(request);
            isValid.add(operations != null);
            if (operations != null) {
                var write = new ZooKeeperRequest.Write(
                        session, credentials.identities(), request.type() == OpCode.MULTI, operations);
                commands.add(credentials.authenticated(write.command()));
            }
        }
        return new WriteGroup(requests, commands, isValid);
    }

    /// Receives the response to each request, in order.
    interface Responder {
        /// Receives the response to one request.
        ///
        /// @param zxid the zxid of the change, or 0 if nothing has changed
        void respond(Request request, long zxid, Response response);

        /// Called if the session has expired or has moved to another connection.
        void sessionLost(Request request, ZooKeeperError error);

        /// Called if the cluster does not accept requests for the ZooKeeper state machine yet.
        void unavailable();
    }

    void respond(List<CommandResult> commandResults, Responder responder) {
        Iterator<CommandResult> results = commandResults.iterator();
        for (int i = 0; i < requests.size(); i++) {
            Request request = requests.get(i);
            if (isValid.get(i)) {
                respond(request, results.next(), responder);
            } else {
                responder.respond(request, 0, Response.failed(ZooKeeperError.BAD_ARGUMENTS.code()));
            }
        }
    }

    private static void respond(Request request, CommandResult commandResult, Responder responder) {
        switch (commandResult) {
            case CommandResult.ModuleResult(var _, ZooKeeperResponse.Done(var zxid, var results)) ->
                responder.respond(request, zxid, TreeOperations.succeeded(request, results));
            case CommandResult.ModuleResult(var _, ZooKeeperResponse.Failed(var error, var operation)) -> {
                if (error == ZooKeeperError.SESSION_EXPIRED || error == ZooKeeperError.SESSION_MOVED) {
                    responder.sessionLost(request, error);
                } else {
                    responder.respond(request, 0, TreeOperations.failed(request, error, operation));
                }
            }
            case CommandResult.Failed(var _, var failure) ->
                responder.respond(request, 0, TreeOperations.failed(request, errorOf(failure), 0));
            default -> responder.unavailable();
        }
    }

    private static ZooKeeperError errorOf(CommandResult.Failure failure) {
        return switch (failure) {
            case INTERNAL_ERROR -> ZooKeeperError.SYSTEM_ERROR;
            case NO_SPACE, FEATURE_FULL, AUDIT_LOG_FULL, TOO_MANY_LEASES, STORED_BYTES_LIMIT, LEASE_FULL ->
                ZooKeeperError.QUOTA_EXCEEDED;
            case STEP_LIMIT, READ_LIMIT, WRITE_LIMIT -> ZooKeeperError.BAD_ARGUMENTS;
            case READ_ONLY -> ZooKeeperError.NOT_READ_ONLY;
            case ENTRY_FULL -> ZooKeeperError.THROTTLED;
            default -> ZooKeeperError.NO_AUTH;
        };
    }
}
