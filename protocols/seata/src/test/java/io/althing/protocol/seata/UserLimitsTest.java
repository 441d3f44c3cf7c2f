package io.althing.protocol.seata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.seata.core.protocol.ResultCode;
import org.apache.seata.core.protocol.transaction.GlobalBeginRequest;
import org.apache.seata.core.protocol.transaction.GlobalBeginResponse;
import org.junit.jupiter.api.Test;

/// The limits of the user for Seata's clients.
class UserLimitsTest {
    private static final String USER = "anonymous@seata";

    @Test
    void requestsAboveTheRateWaitAndAFurtherConnectionIsClosed() throws Exception {
        try (var server = new SeataFixture(Map.of())) {
            var all = new RangePermission(RangePermission.Access.READ_WRITE, new KeyRange(Bytes.EMPTY, null));
            for (Command each : List.of(
                    new AuthChange.AddUser("root", ""),
                    new AuthChange.GrantRole("root", "root"),
                    new AuthChange.AddUser(USER, ""),
                    new AuthChange.AddRole("all"),
                    new AuthChange.GrantPermission("all", all),
                    new AuthChange.GrantRole(USER, "all"),
                    new AuthChange.LimitRole("all", UserLimits.of(UserLimit.REQUESTS_PER_SECOND, 10)),
                    new AuthChange.LimitUser(USER, UserLimits.of(UserLimit.CONNECTIONS, 1)),
                    new AuthChange.Enable(Bytes.utf8("key")))) {
                var applied = new CompletableFuture<Object>();
                server.member.write(each, applied::complete);
                applied.get(60, TimeUnit.SECONDS);
            }
            try (var client = RawClient.registered(server.port(), "shop", "")) {
                long began = System.nanoTime();
                for (int i = 0; i < 20; i++) {
                    GlobalBeginResponse response = client.call(new GlobalBeginRequest());
                    assertThat(response.getResultCode()).isEqualTo(ResultCode.Success);
                }

                assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofMillis(900));
                assertThatThrownBy(() -> RawClient.registered(server.port(), "bank", ""))
                        .isInstanceOf(IOException.class);
            }
        }
    }
}
