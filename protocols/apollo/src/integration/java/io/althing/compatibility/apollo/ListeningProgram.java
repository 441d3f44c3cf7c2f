package io.althing.compatibility.apollo;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

/// Prints an item and its changes until it is killed. It uses only what `apollo-client` 1.9 has.
public final class ListeningProgram {
    private ListeningProgram() {}

    public static void main(String[] arguments) throws InterruptedException {
        System.setProperty("app.id", "orders");
        System.setProperty("apollo.meta", arguments[0]);
        System.setProperty("apollo.access-key.secret", arguments[1]);
        System.setProperty("apollo.cache-dir", Path.of("").toAbsolutePath().toString());
        System.setProperty("apollo.longPollingInitialDelayInMills", "0");
        System.setProperty("apollo.readTimeout", "60000");
        var config = com.ctrip.framework.apollo.ConfigService.getAppConfig();
        config.addChangeListener(change ->
                System.out.println("timeout=" + change.getChange("timeout").getNewValue()));
        System.out.println("timeout=" + config.getProperty("timeout", ""));
        new CountDownLatch(1).await();
    }
}
