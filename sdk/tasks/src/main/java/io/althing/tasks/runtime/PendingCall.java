package io.althing.tasks.runtime;

import io.althing.tasks.control.ControlView;
import io.althing.tasks.ownership.OwnedKey;
import io.althing.tasks.serial.Functions;
import io.althing.tasks.wire.Packed;
import io.althing.tasks.wire.WireMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The caller's record of one call. It is kept until the result arrives, and longer if the task may
/// have to run again to rebuild a lost result.
final class PendingCall {
    /// An argument of the call: either a reference to an object (`slot`) or a small inline `value`.
    record Parameter(@Nullable Slot slot, @Nullable Packed value) {}

    final Slot result;
    final Functions.Named function;
    final List<Parameter> parameters;

    /// The objects that must live for as long as this call may run.
    final List<OwnedKey> pins = new ArrayList<>(0);

    final long calledMillis = System.currentTimeMillis();
    String name;
    String actor = "";
    String lane = "";
    ControlView.@Nullable Demand demand;
    boolean isVoid;
    int retriesLeft;
    int reconstructions;
    int attempt;
    long lineageBytes;
    boolean warned;

    @Nullable
    Route route;

    /// The address of the worker that the call was sent to, or empty while the call is queued.
    String worker = "";

    long sentMillis;

    PendingCall(Slot result, Functions.Named function, List<Parameter> parameters) {
        this.result = result;
        this.function = function;
        this.parameters = parameters;
        name = function.name();
    }

    long id() {
        return result.key.number();
    }

    /// Returns an argument that has no value yet, or null if all arguments have values.
    @Nullable
    Slot missingArgument() {
        for (Parameter parameter : parameters) {
            if (parameter.slot() != null && parameter.slot().value == null) {
                return parameter.slot();
            }
        }
        return null;
    }

    /// Returns the error of the first failed argument, or null if none has failed. The call fails
    /// with the same error.
    @Nullable
    Packed failedArgument() {
        for (Parameter parameter : parameters) {
            Packed value = parameter.slot() == null ? null : parameter.slot().value;
            if (value != null && value.isFailure()) {
                return value;
            }
        }
        return null;
    }

    /// Consumes one retry, and returns false if none is left. A negative `retriesLeft` means
    /// unlimited retries.
    boolean takeRetry() {
        if (retriesLeft == 0) {
            return false;
        }
        retriesLeft -= retriesLeft > 0 ? 1 : 0;
        attempt++;
        return true;
    }

    WireMessage.Call sendTo(String address, long incarnation) {
        worker = address;
        sentMillis = System.currentTimeMillis();
        List<WireMessage.Argument> arguments = new ArrayList<>(parameters.size());
        for (Parameter parameter : parameters) {
            Slot slot = parameter.slot();
            arguments.add(
                    slot == null
                            ? new WireMessage.Argument(null, parameter.value())
                            : new WireMessage.Argument(slot.key, slot.value));
        }
        return new WireMessage.Call(id(), function.id(), arguments, incarnation, lane);
    }

    String describe() {
        return name + ", called at " + function.callSite() + ",";
    }
}
