package io.althing.store.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class UserPermissionsTest {
    @Test
    void aDerivedRoleDoesNotHideTheGrantOfAnOrdinaryRole() {
        KeyRange orders = KeyRange.single(Bytes.utf8("topic/orders"));
        UserPermissions user = AuthState.OFF
                .with(new UserRole("sender", List.of(new RangePermission(RangePermission.Access.WRITE, orders))))
                .with(new UserRole("policy", List.of(), UserLimits.NONE, new UserRole.Derivation(1, 1), 0))
                .with(new User("shop", "", 1, new TreeSet<>(List.of("sender", "policy"))))
                .permissions("shop");

        assertThat(user.isGrantedWrite(orders)).isTrue();
        assertThat(user.isGrantedWrite(KeyRange.single(Bytes.utf8("topic/other"))))
                .isFalse();
    }
}
