package io.althing.feature.registry.state;

import io.althing.feature.registry.state.RegistryResponse.Reason;
import io.althing.feature.registry.state.model.Adjustment;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.TaggedAddress;
import io.althing.platform.encoding.ValueCodec;
import io.althing.store.data.Limit;

/// Rejects operations whose names, numbers or sizes are not valid. All members must reject the same
/// operations, so change a limit only together with a new feature level.
public final class RequestLimits {
    @Limit(of = "name of a node, service, instance or check", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int NAME_LENGTH_MAX = 512;

    @Limit(of = "node, instance or check", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    private static final int RECORD_BYTES_MAX = 64 << 10;

    private static final int PORT_MAX = 0xFFFF;
    private static final int WEIGHT_MAX = 0xFFFF;

    private RequestLimits() {}

    static void check(RegistryOperation operation) {
        switch (operation) {
            case RegistryOperation.PutNode(var node, var _) -> {
                checkName(node.name());
                checkSize(ValueCodec.sizeOf(node), node.name());
            }
            case RegistryOperation.DeleteNode(var node, var _) -> checkName(node);
            case RegistryOperation.PutInstance put -> checkInstance(put.instance());
            case RegistryOperation.DeleteInstance(var id, var _) -> checkId(id);
            case RegistryOperation.DeleteOwnInstance(var id, var _) -> checkId(id);
            case RegistryOperation.SetState(var id, var _) -> checkId(id);
            case RegistryOperation.OverrideState(var id, var _) -> checkId(id);
            case RegistryOperation.AdjustInstance(var id, var adjustment, var _) -> checkAdjustment(id, adjustment);
            case RegistryOperation.PutCheck(var check, var _) -> checkCheck(check);
            case RegistryOperation.DeleteCheck(var id, var _) -> checkId(id);
            case RegistryOperation.ReportHealth(var id, var _, var output) -> {
                checkId(id);
                checkSize(output.length(), id.name());
            }
            case RegistryOperation.LinkLease link -> {
                checkName(link.node());
                for (String name : link.checks()) {
                    checkName(name);
                }
            }
            case RegistryOperation.ConfirmDrain(var id, var _) -> checkId(id);
            case RegistryOperation.RunChecks _, RegistryOperation.LoseOwner _ -> {
                // These operations have no names or sizes to check.
            }
        }
    }

    static void checkAdjustment(InstanceId id, Adjustment adjustment) {
        checkId(id);
        checkSize(ValueCodec.sizeOf(adjustment), id.name());
    }

    static void checkInstance(Instance instance) {
        var id = instance.id();
        checkId(id);
        checkName(instance.service());
        checkRange(instance.port(), PORT_MAX, id.name());
        checkRange(instance.passingWeight(), WEIGHT_MAX, id.name());
        checkRange(instance.warningWeight(), WEIGHT_MAX, id.name());
        for (TaggedAddress address : instance.taggedAddresses().values()) {
            checkRange(address.port(), PORT_MAX, id.name());
        }
        for (String tag : instance.tags()) {
            // Unlike names, tags may be empty and may contain line breaks.
            require(tag.indexOf(0) < 0, tag);
        }
        checkSize(ValueCodec.sizeOf(instance), id.name());
    }

    private static void checkCheck(Check check) {
        var id = check.id();
        checkId(id);
        if (!check.instance().isEmpty()) {
            checkName(check.instance());
        }
        CheckDefinition definition = check.definition();
        require(definition.kind() != CheckKind.TTL || !definition.interval().isZero(), id.name());
        checkSize(ValueCodec.sizeOf(check), id.name());
    }

    private static void checkId(InstanceId id) {
        checkName(id.node());
        checkName(id.name());
    }

    private static void checkId(CheckId id) {
        checkName(id.node());
        checkName(id.name());
    }

    /// Returns whether a text is valid as the name of a node, service, instance or check.
    public static boolean isName(String name) {
        return !name.isEmpty()
                && name.length() <= NAME_LENGTH_MAX
                && name.chars().noneMatch(Character::isISOControl);
    }

    private static void checkName(String name) {
        require(isName(name), name);
    }

    private static void checkRange(int number, int max, String name) {
        require(number >= 0 && number <= max, name);
    }

    private static void require(boolean isValid, String name) {
        if (!isValid) {
            throw Reason.INVALID.about(name);
        }
    }

    private static void checkSize(int bytes, String name) {
        if (bytes > RECORD_BYTES_MAX) {
            throw Reason.TOO_LARGE.about(name);
        }
    }
}
