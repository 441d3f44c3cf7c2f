package io.althing.client.transaction;

import io.althing.api.v1.BranchSpec;
import io.althing.client.kv.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The part of a transaction at one participant. What its two calls mean depends on the kind of the
/// transaction:
///
/// | kind | `forward` | `backward` |
/// |---|---|---|
/// | saga | does the step | the compensation |
/// | TCC | confirm | cancel |
///
/// ```java
/// Branch.of("stock", Target.url("http://stock/reserve"))
///         .undoneBy(Target.url("http://stock/release"))
///         .input("{\"item\": 42}")
/// ```
///
/// @param name unique in the transaction; 1 to 128 characters
/// @param forward called if the transaction is committed; null if there is nothing to do then
/// @param backward called if it is rolled back; null if there is nothing to undo
/// @param input sent with each call; at most 65,536 bytes
/// @param orderKey of the message that [Target#topic] gets, at most 128 characters; empty for none.
///     The cluster refuses one for other targets
public record Branch(
        String name, @Nullable Target forward, @Nullable Target backward, Bytes input, String orderKey) {
    static final int INPUT_BYTES_MAX = 65_536;

    public Branch {
        TransactionIds.check("name of a branch", name);
        if (input.size() > INPUT_BYTES_MAX) {
            throw new IllegalArgumentException("the input of branch '" + name + "' has " + input.size()
                    + " bytes, more than " + INPUT_BYTES_MAX + ": store it, and send where it is");
        }
    }

    /// Returns a branch without input and without a backward call.
    public static Branch of(String name, Target forward) {
        return new Branch(name, forward, null, Bytes.EMPTY, "");
    }

    /// Returns a copy that calls this target if the transaction is rolled back.
    public Branch undoneBy(Target other) {
        return new Branch(name, forward, other, input, orderKey);
    }

    public Branch input(Bytes other) {
        return new Branch(name, forward, backward, other, orderKey);
    }

    public Branch input(String text) {
        return input(Bytes.of(text));
    }

    public Branch orderKey(String other) {
        return new Branch(name, forward, backward, input, other);
    }

    /// Converts this branch to its protobuf message.
    ///
    /// @param after the names of the saga steps that must complete before this one
    BranchSpec toWire(List<String> after) {
        BranchSpec.Builder wire =
                BranchSpec.newBuilder().setName(name).addAllAfter(after).setInput(input.toByteString());
        if (forward != null) {
            wire.setForward(forward.toWire().toBuilder().setOrderKey(orderKey));
        }
        if (backward != null) {
            wire.setBackward(backward.toWire());
        }
        return wire.build();
    }

    static Branch of(BranchSpec wire) {
        return new Branch(
                wire.getName(),
                wire.hasForward() ? Target.of(wire.getForward()) : null,
                wire.hasBackward() ? Target.of(wire.getBackward()) : null,
                Bytes.of(wire.getInput()),
                wire.getForward().getOrderKey());
    }
}
