package io.althing.protocol.zookeeper.wire;

import io.althing.platform.permission.RouteAccess;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Defines the access that each request type requires. A type that is not listed requires a user.
public final class OpCodeAccess {
    private static final Set<Integer> PUBLIC =
            Set.of(OpCode.PING, OpCode.AUTH, OpCode.SASL, OpCode.WHO_AM_I, OpCode.CLOSE_SESSION, OpCode.ERROR);

    private static final Set<Integer> FILTERED = Set.of(OpCode.MULTI_READ, OpCode.GET_EPHEMERALS);

    private static final Set<Integer> OF_USERS = Set.of(
            OpCode.CREATE,
            OpCode.DELETE,
            OpCode.EXISTS,
            OpCode.GET_DATA,
            OpCode.SET_DATA,
            OpCode.GET_ACL,
            OpCode.SET_ACL,
            OpCode.GET_CHILDREN,
            OpCode.SYNC,
            OpCode.GET_CHILDREN2,
            OpCode.CHECK,
            OpCode.MULTI,
            OpCode.CREATE2,
            OpCode.RECONFIG,
            OpCode.CHECK_WATCHES,
            OpCode.REMOVE_WATCHES,
            OpCode.CREATE_CONTAINER,
            OpCode.CREATE_TTL,
            OpCode.SET_WATCHES,
            OpCode.GET_ALL_CHILDREN_NUMBER,
            OpCode.SET_WATCHES2,
            OpCode.ADD_WATCH);

    private OpCodeAccess() {}

    /// Returns the access that a request type requires.
    ///
    /// @param type a constant of [OpCode]
    public static RouteAccess of(int type) {
        if (FILTERED.contains(type)) {
            return RouteAccess.FILTERED;
        }
        return PUBLIC.contains(type) ? RouteAccess.PUBLIC : RouteAccess.USER;
    }

    /// Returns the access of all listed request types. The keys have the form `opcode NUMBER`.
    public static Map<String, RouteAccess> all() {
        return Stream.of(PUBLIC, FILTERED, OF_USERS)
                .flatMap(Set::stream)
                .collect(Collectors.toMap(type -> "opcode " + type, OpCodeAccess::of));
    }
}
