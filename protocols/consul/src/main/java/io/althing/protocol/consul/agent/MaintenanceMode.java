package io.althing.protocol.consul.agent;

import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryResponse.Reason;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.registry.RegistryProposer;
import java.util.List;

/// Implements maintenance mode, which takes a node or an instance out of service. It adds a
/// critical check, and removes the check when the client turns the mode off.
final class MaintenanceMode {
    private MaintenanceMode() {}

    /// Returns the value of the required parameter `enable`.
    static boolean isEnabled(ApiCall call) {
        if (call.parameter("enable").isEmpty()) {
            throw ApiException.badRequest("Missing value for enable");
        }
        return AgentServices.isOn(call, "enable");
    }

    /// Turns maintenance mode on or off, and responds.
    ///
    /// @param instance the ID of the instance, or an empty string for the whole node
    /// @param title the display name of the critical check
    static void set(ApiCall call, boolean isEnabled, CheckId id, String instance, String title) {
        if (isEnabled) {
            String reason = call.parameter("reason");
            var critical = new Check(
                    id,
                    title,
                    instance,
                    Health.CRITICAL,
                    "",
                    reason.isEmpty() ? "Maintenance mode was turned on without a reason." : reason,
                    CheckDefinition.REPORTED);
            var operation = new RegistryOperation.PutCheck(critical, RegistryOperation.ANY);
            RegistryProposer.write(call, List.of(operation), call::respondOk);
            return;
        }
        var operation = new RegistryOperation.DeleteCheck(id, RegistryOperation.ANY);
        RegistryProposer.write(call, List.of(operation), call::respondOk, refusal -> {
            if (refusal.reason() != Reason.NO_SUCH_CHECK) {
                throw RegistryProposer.error(refusal);
            }
            call.respondOk();
        });
    }
}
