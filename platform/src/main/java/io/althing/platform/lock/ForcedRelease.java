package io.althing.platform.lock;

import io.althing.api.v1.HeldLock;
import io.althing.api.v1.LockClaim;
import io.althing.node.Member;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.search.NameSource;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.AuditAction;
import io.althing.store.command.Command;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// One attempt to take a lock from one of its holders.
public record ForcedRelease(Member member, LockReader reader, HeldLock lock, LockClaim holder) {
    public Caller caller() {
        return reader.scope().caller();
    }

    /// Returns the caller's user; empty without a login.
    public String user() {
        return Objects.requireNonNullElse(caller().user(), "");
    }

    public Bytes name() {
        return ByteStrings.toBytes(lock.getName());
    }

    /// Proposes a request to a state machine, and returns the revision after it. The future fails if
    /// the state machine refuses the request.
    public CompletableFuture<Long> write(Command.ModuleRequest request) {
        return write(request, ModuleRequests::accepted);
    }

    /// Works like [#write(Command.ModuleRequest)] for a state machine with refusals of its own.
    ///
    /// @param check throws a `RequestException` if a response is a refusal
    public CompletableFuture<Long> write(Command.ModuleRequest request, Consumer<ModuleResponse> check) {
        return ModuleRequests.sendForResult(member, audited(request), result -> {
            check.accept(result.response());
            return result.revision();
        });
    }

    /// Wraps a command with the caller, and with the record for the audit log. The record is stored
    /// only if the command takes effect.
    Command audited(Command command) {
        return command.onBehalfOf(caller(), auditAction());
    }

    public AuditAction auditAction() {
        // An owner without a session may be the value of a key, and the audit log contains no values.
        String detail = "held"
                + (holder.getSession().isEmpty()
                        ? ""
                        : " by " + holder.getOwner() + " in session " + holder.getSession())
                + (holder.getClient().getUser().isEmpty()
                        ? ""
                        : " as " + holder.getClient().getUser())
                + (holder.getClient().getAddress().isEmpty()
                        ? ""
                        : " from " + holder.getClient().getAddress())
                + (holder.getToken() == 0 ? "" : " with token " + holder.getToken());
        String subject = lock.getKind() + " " + NameSource.text(name());
        return new AuditAction("lock.force-release", subject, detail);
    }
}
