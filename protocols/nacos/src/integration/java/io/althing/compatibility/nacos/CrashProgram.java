package io.althing.compatibility.nacos;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/// Publishes numbers while the leader is killed. Each listener sees them in their order, and the
/// last one.
public final class CrashProgram extends ClientProgram {
    static final String FILE = "number";
    static final String GROUP = "crash";
    static final int LAST = 12;

    /// One of them is probably connected to the leader.
    private static final int LISTENERS = 3;

    private static final int KILLED_AFTER = 5;

    @Override
    void run(String addresses, Runnable killLeader) throws Exception {
        ConfigService publisher = NacosFactory.createConfigService(settings(addresses));
        publish(publisher, 1);
        List<ConfigService> listeners = new ArrayList<>();
        List<BlockingQueue<Integer>> seen = new ArrayList<>();
        for (int i = 0; i < LISTENERS; i++) {
            ConfigService listener = NacosFactory.createConfigService(settings(addresses));
            BlockingQueue<Integer> numbers = new LinkedBlockingQueue<>();
            listener.addListener(FILE, GROUP, new AbstractListener() {
                @Override
                public void receiveConfigInfo(String text) {
                    numbers.add(Integer.valueOf(text));
                }
            });
            listeners.add(listener);
            seen.add(numbers);
        }
        for (int number = 2; number <= LAST; number++) {
            publish(publisher, number);
            if (number == KILLED_AFTER) {
                killLeader.run();
            }
        }
        long publishedNanos = System.nanoTime();
        for (int i = 0; i < LISTENERS; i++) {
            int[] last = {0};
            await(seen.get(i), number -> {
                check(number > last[0], true);
                last[0] = number;
                return number == LAST;
            });
            check(listeners.get(i).getConfig(FILE, GROUP, TIMEOUT_MILLIS), Integer.toString(LAST));
        }
        System.out.println("the last listener had the newest file after "
                + (System.nanoTime() - publishedNanos) / 1_000_000 + " ms");
        publisher.shutDown();
        for (ConfigService listener : listeners) {
            listener.shutDown();
        }
    }

    /// As an application repeats it.
    private static void publish(ConfigService configs, int number) throws Exception {
        long endNanos = System.nanoTime() + 60_000_000_000L;
        while (!configs.publishConfig(FILE, GROUP, Integer.toString(number))) {
            check(System.nanoTime() - endNanos < 0, true);
        }
    }
}
