package io.althing.protocol.kubernetes.identity;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.User;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SignedTokensTest {
    private static final User OLD_USER = new User("ann", "hash", 3, new TreeSet<>());

    /// Checks a service account's token with the claims of version 1.0, which name no password.
    private static void checkOldToken(User issuer) {
        ObjectNode claims = ObjectJson.object();
        claims.putObject("kubernetes.io").put("namespace", "bank");
        new SignedTokens(() -> AuthState.OFF.with(issuer), null, null)
                .requireUnrevoked(new SignedTokens.TokenClaims("account", "ann", List.of(), claims, false));
    }

    @Test
    void aTokenOfTheFirstVersionLastsUntilItsUserGetsANewPasswordAtLevel2() {
        checkOldToken(OLD_USER);
        checkOldToken(OLD_USER.withPassword("of level 1", 4, 4));

        assertThatThrownBy(() -> checkOldToken(OLD_USER.withPassword("of level 2", 4, 1_800_000_000_004L)))
                .hasMessageContaining("has a new password");
    }
}
