package io.althing.compatibility.apollo;

import com.ctrip.framework.apollo.Config;
import com.ctrip.framework.apollo.ConfigService;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;

/// Prints the numbers that Apollo's client reads, as `PROGRAM BEFORE NUMBER`. The client reports
/// each change on another thread, so the lines are in no particular order. Each application waits
/// for changes at a member of its own choice.
final class CrashProgram {
    static final String NAMESPACE = "crash";
    static final String KEY = "number";
    static final int APPLICATIONS = 5;

    private CrashProgram() {}

    public static void main(String[] arguments) throws InterruptedException {
        for (int i = 0; i < APPLICATIONS; i++) {
            String application = "program-" + i;
            Config config = ConfigService.getConfig(application, NAMESPACE);
            config.addChangeListener(event -> {
                var change = event.getChange(KEY);
                print(application, Objects.requireNonNullElse(change.getOldValue(), "0"), change.getNewValue());
            });
            print(application, "0", config.getProperty(KEY, "0"));
        }
        // Until the test ends the process.
        new CountDownLatch(1).await();
    }

    private static synchronized void print(String application, String before, String number) {
        System.out.println(application + " " + before + " " + number);
    }
}
