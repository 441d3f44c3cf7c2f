package io.althing.stacks.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.format.hcl.value.Value;
import io.althing.stacks.state.JournaledState;
import io.althing.stacks.state.ObjectAddress;
import io.althing.stacks.state.ResourceAddress;
import io.althing.stacks.state.StateObject;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/// The changes that an apply would make, and the state from which they were computed.
///
/// @param basis the stored state, before the refresh
/// @param configuration the fingerprint of the `.tf` files
/// @param refreshed the objects as their providers report them now
/// @param moves a map from old to new address for the instances that move in the state
/// @param imports the ids of the objects that import blocks add to the state
/// @param changes one change for each object that was planned, including no-ops, sorted by address
/// @param drift the changes that were made outside this stack since the last apply
/// @param createdFirst the blocks whose objects are destroyed only after their replacements exist
/// @param nodes the nodes of the configuration's graph that the apply evaluates
public record Plan(
        PlanOptions options,
        JournaledState basis,
        String configuration,
        SortedMap<ObjectAddress, StateObject> refreshed,
        SortedMap<ResourceAddress, ResourceAddress> moves,
        SortedMap<ResourceAddress, String> imports,
        List<ResourceChange> changes,
        List<ResourceChange> drift,
        List<OutputChange> outputs,
        Set<String> createdFirst,
        Set<String> nodes) {
    private static final int DIGEST_ROUNDS = 20_000;

    /// Returns all changes except no-ops.
    public List<ResourceChange> pending() {
        return changes.stream()
                .filter(change -> change.action() != PlannedAction.NO_OP)
                .toList();
    }

    public boolean hasChanges() {
        return !pending().isEmpty() || !outputs.isEmpty() || !moves.isEmpty() || !imports.isEmpty();
    }

    /// Returns the creations with an unknown outcome that no import of this plan resolves.
    public List<ResourceAddress> unknownCreations() {
        return basis.unknownCreations().stream()
                .filter(each -> !imports.containsKey(each))
                .toList();
    }

    /// Returns the addresses of the objects that were changed or deleted outside this stack.
    public List<String> drifted() {
        return drift.stream().map(change -> change.address().toString()).toList();
    }

    /// Returns the serial number of the state that the plan is based on, or 0 if there is no state
    /// yet.
    public long serial() {
        return basis.state().serial();
    }

    /// Returns a line such as `Plan: 1 to add, 0 to change, 0 to destroy.`
    public String summary() {
        long forgotten = count(action -> action == PlannedAction.FORGET);
        return "Plan: " + (imports.isEmpty() ? "" : imports.size() + " to import, ") + count(PlannedAction::creates)
                + " to add, " + count(action -> action == PlannedAction.UPDATE) + " to change, "
                + count(PlannedAction::deletes) + " to destroy"
                + (forgotten == 0 ? "." : ", " + forgotten + " to forget.");
    }

    private long count(Predicate<PlannedAction> wanted) {
        return changes.stream().map(ResourceChange::action).filter(wanted).count();
    }

    /// Returns the plan as human-readable text, with sensitive values hidden.
    public String text() {
        return PlanText.of(this);
    }

    /// Returns a hash of the planned changes and their state, as 64 hexadecimal digits. Plans with
    /// the same options, state and changes have the same digest.
    ///
    /// The hash also covers sensitive values. If there are any, it is deliberately slow, to make
    /// guessing them harder.
    public String digest() {
        StringBuilder all = new StringBuilder(options.toString());
        pending()
                .forEach(change -> all.append('\n')
                        .append(change.address())
                        .append(change.action())
                        .append(change.before().unmarked())
                        .append(change.after().unmarked()));
        moves.forEach((from, to) -> all.append('\n').append(from).append(" -> ").append(to));
        imports.forEach((to, id) -> all.append('\n').append(to).append(" <- ").append(id));
        outputs.forEach(output ->
                all.append('\n').append(output.name()).append(output.after().unmarked()));
        boolean hasSecrets = Stream.concat(
                        pending().stream().flatMap(each -> Stream.of(each.before(), each.after())),
                        outputs.stream().map(OutputChange::after))
                .anyMatch(Value::containsSensitive);
        var key = new PBEKeySpec(
                JournaledState.fingerprintOf(all.toString()).toCharArray(),
                basis.fingerprint().getBytes(UTF_8),
                hasSecrets ? DIGEST_ROUNDS : 1,
                256);
        try {
            return HexFormat.of()
                    .formatHex(SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                            .generateSecret(key)
                            .getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
