package io.althing.protocol.consul.kv;

import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.ConsulResponse;
import io.althing.platform.state.Refusal;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import java.math.BigInteger;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Helpers for sending requests to the state machine that stores Consul's keys and sessions.
public final class ConsulCommands {
    private ConsulCommands() {}

    /// Sends a request on behalf of the caller.
    ///
    /// @param done receives the response, which may be a refusal
    public static void write(ApiCall call, ConsulRequest request, Consumer<ModuleResponse> done) {
        call.write(command(request), result -> done.accept(response(result)));
    }

    /// Encodes a request as a command.
    ///
    /// @throws ApiException if the request is too large
    public static Command.ModuleRequest command(ConsulRequest request) {
        try {
            return ConsulModule.MACHINE.command(request);
        } catch (IllegalArgumentException e) {
            throw new ApiException(413, "the request is too large: " + e.getMessage());
        }
    }

    private static ModuleResponse response(CommandResult result) {
        if (result instanceof CommandResult.ModuleResult(var _, var response)) {
            var first = response instanceof ConsulResponse.Failed(var errors)
                    ? errors.getFirst().refusal()
                    : response;
            if (first instanceof Refusal refusal && refusal.reason().kind() == Refusal.Kind.PERMISSION_DENIED) {
                throw new ApiException(403, refusal.message());
            }
            return response;
        }
        throw new ApiException(500, "unexpected result: " + result);
    }

    /// Parses a UUID. Returns null if the text is not a UUID, which means that no object has this
    /// id.
    public static @Nullable UUID id(String text) {
        try {
            // UUID.fromString also accepts shorter forms.
            return text.length() == 36 ? UUID.fromString(text) : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /// Converts an unsigned 64-bit number into a value that JSON prints without a sign.
    static Number unsigned(long number) {
        return number >= 0 ? number : new BigInteger(Long.toUnsignedString(number));
    }
}
