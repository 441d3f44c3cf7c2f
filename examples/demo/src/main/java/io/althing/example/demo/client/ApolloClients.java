package io.althing.example.demo.client;

import com.ctrip.framework.apollo.Config;
import com.ctrip.framework.apollo.ConfigService;
import io.althing.client.config.ConfigName;
import io.althing.example.demo.scene.CanaryScene;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/// Implements the scenes' calls with `apollo-client`.
public final class ApolloClients {
    private ApolloClients() {}

    /// Connects a client that has the canary label. Returns a function that reads which edition of
    /// the price list this client sees.
    ///
    /// @param folder the folder for the client's cache of the configuration
    public static Callable<Integer> canaryEdition(String meta, ConfigName name, Path folder) {
        System.setProperty("apollo.meta", meta);
        System.setProperty("app.id", name.application());
        System.setProperty("apollo.label", CanaryScene.CANARY);
        System.setProperty("apollo.cache-dir", folder.resolve("apollo").toString());
        Config config = ConfigService.getConfig(name.name());
        return () -> config.getIntProperty(CanaryScene.EDITION, 0);
    }
}
