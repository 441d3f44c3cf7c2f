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

/// What an apply would do, and the state that this was derived from.
///
/// @param basis the state as it was read
/// @param configuration the fingerprint of the files
/// @param refreshed the objects as their providers report them now
/// @param moves the new address by the old one, for the instances that move in the state
/// @param changes for each object that was considered, in the order of addresses
/// @param drift what has changed outside since the last apply
/// @param createdFirst the blocks whose objects are destroyed after their replacements exist
public record Plan(
        PlanOptions options,
        JournaledState basis,
        String configuration,
        SortedMap<ObjectAddress, StateObject> refreshed,
        SortedMap<ResourceAddress, ResourceAddress> moves,
        List<ResourceChange> changes,
        List<ResourceChange> drift,
        List<OutputChange> outputs,
        Set<String> createdFirst) {
    private static final int DIGEST_ROUNDS = 20_000;

    /// Returns the changes that do something.
    public List<ResourceChange> pending() {
        return changes.stream()
                .filter(change -> change.action() != PlannedAction.NO_OP)
                .toList();
    }

    public boolean hasChanges() {
        return !pending().isEmpty() || !outputs.isEmpty() || !moves.isEmpty();
    }

    /// Returns the addresses of the objects that were changed or deleted outside.
    public List<String> drifted() {
        return drift.stream().map(change -> change.address().toString()).toList();
    }

    /// Returns the serial of the state; 0 if there is none yet.
    public long serial() {
        return basis.state().serial();
    }

    /// Returns a line such as `Plan: 1 to add, 0 to change, 0 to destroy.`
    public String summary() {
        return "Plan: " + count(PlannedAction::creates) + " to add, " + count(action -> action == PlannedAction.UPDATE)
                + " to change, " + count(PlannedAction::deletes) + " to destroy.";
    }

    private long count(Predicate<PlannedAction> wanted) {
        return changes.stream().map(ResourceChange::action).filter(wanted).count();
    }

    /// Returns the plan for people, without sensitive values.
    public String text() {
        return PlanText.of(this);
    }

    /// Returns 64 hexadecimal digits that are equal for the same changes of the same state.
    ///
    /// They cover sensitive values too. If there are any, the hash is slow, which hampers guessing.
    public String digest() {
        StringBuilder all = new StringBuilder(options.toString());
        pending()
                .forEach(change -> all.append('\n')
                        .append(change.address())
                        .append(change.action())
                        .append(change.before().unmarked())
                        .append(change.after().unmarked()));
        moves.forEach((from, to) -> all.append('\n').append(from).append(" -> ").append(to));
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
