package io.althing.example.demo.scene;

import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

/// Releases each new price list to canary clients first, and then promotes it to all clients. It
/// checks that other clients do not see a price list before its promotion.
public final class CanaryScene extends Scene {
    /// The name of the canary release, and also the label of the clients that receive it.
    public static final String CANARY = "canary";

    /// The name of the configuration item that holds the price list's edition number.
    public static final String EDITION = "edition";

    private final ConfigAdmin admin;
    private final ConfigName name;
    private final Callable<Integer> atCanary;
    private final Callable<Integer> atOthers;
    private volatile int promoted;

    /// Creates the scene.
    ///
    /// @param name the name of a namespace that [#publishFirst] has created
    /// @param atCanary returns the edition that a client with the canary label sees
    /// @param atOthers returns the edition that a client without that label sees
    public CanaryScene(ConfigAdmin admin, ConfigName name, Callable<Integer> atCanary, Callable<Integer> atOthers) {
        this.admin = admin;
        this.name = name;
        this.atCanary = atCanary;
        this.atOthers = atOthers;
    }

    public static void publishFirst(ConfigAdmin admin, ConfigName name) {
        admin.publish(List.of(new ConfigAdmin.Publication(name, priceList(1), ConfigAdmin.ANY)), "first prices")
                .await();
    }

    private static ConfigFile priceList(int edition) {
        return new ConfigFile(
                ConfigFile.Format.PROPERTIES,
                EDITION + "=" + edition + "\ncurrency=EUR\ndiscount-percent=" + edition % 4 * 5 + "\n");
    }

    /// Promotes the current canary and starts the next one, so the console shows a canary between
    /// steps. It first reads the cluster's state, because the previous step may have failed at any
    /// point.
    @Override
    public void step() throws Exception {
        int seen = atOthers.call();
        ConfigAdmin.Description state = admin.describe(name).await();
        int released =
                Integer.parseInt(state.releases().getFirst().file().items().getOrDefault(EDITION, "0"));
        check(seen <= released, "price list " + seen + " left the canary before it was promoted");
        check(released > promoted, "the promotion of price list " + (promoted + 1) + " was lost");
        if (!state.canaries().isEmpty()) {
            admin.endCanary(name, CANARY, true, "the canary sells well").await();
            released++;
        }
        promoted = released - 1;
        int current = released;
        Waiting.until("all clients have price list " + current, () -> atOthers.call() >= current);
        var rule = new ConfigAdmin.CanaryRule(List.of(), List.of(CANARY), List.of(), 0);
        admin.startCanary(name, CANARY, priceList(current + 1), rule, 1, Duration.ZERO, "new discount")
                .await();
        Waiting.until("the canary has price list " + (current + 1), () -> atCanary.call() == current + 1);
    }

    @Override
    public Duration interval() {
        return Duration.ofSeconds(5);
    }

    @Override
    public String counts() {
        return promoted + " releases, each to a canary first";
    }
}
