package io.althing.acceptance.usage.client;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.coordination.SessionOptions;
import io.althing.client.messaging.NewMessage;
import io.althing.client.watch.Watch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

/// Uses the Java SDK.
public final class NativeActivity implements KnownActivity {
    private Callable<?> useAgain = () -> false;

    @Override
    public void play(Player player) throws Exception {
        var althing = Althing.connect(
                List.of("http://" + player.address("client")),
                AlthingOptions.defaults()
                        .login(player.user(), Player.PASSWORD)
                        .application(player.application())
                        .session(SessionOptions.defaults().ttl(Duration.ofMinutes(1)))
                        .timeout(Duration.ofMillis(Player.TIMEOUT_MILLIS))
                        .attemptTimeout(Duration.ofMillis(Player.TIMEOUT_MILLIS)));
        Player.repeat(WRITES, () -> althing.kv().put("shop/native/data", "v").await());
        Player.repeat(READS, () -> althing.kv().get("shop/native/data").await());
        useAgain =
                () -> althing.topic("shop-native").publish(NewMessage.of("v")).await();
        Player.repeat(WRITES, useAgain);
        althing.watches().watch(Watch.key("shop/native/followed"), _ -> {});
        althing.locks().lock("shop/native/lock").acquire().await();
        Player.expectRefusal(() -> althing.locks().lock("bank/secret").acquire().await());
    }

    @Override
    public void causeLoad() throws Exception {
        useAgain.call();
    }
}
