package io.althing.example.demo.scene;

import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

/// Each new price list goes to a canary first, and is then promoted. Other clients must not see it before.
public final class CanaryScene extends Scene {
    /// The label of the clients that get the canary, and its name.
    public static final String CANARY = "canary";

    /// The item with the number of the price list.
    public static final String EDITION = "edition";

    private final ConfigAdmin admin;
    private final ConfigName name;
    private final Callable<Integer> atCanary;
    private final Callable<Integer> atOthers;
    private volatile int promoted;

    /// @param name of a namespace that [#publishFirst] has created
    /// @param atCanary returns the edition that a client with the label has
    /// @param atOthers returns the edition that a client without it has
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

    /// Continues from the cluster's state, as a step may have failed anywhere. A canary runs between
    /// two steps, so that the console shows one.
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
