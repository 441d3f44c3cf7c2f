package io.althing.compatibility.nacos;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import java.lang.reflect.Proxy;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;

/// Follows rules as Sentinel does. Its classes are only beside the client that it depends on.
public final class SentinelProgram extends ClientProgram {
    private static final String PACKAGE = "com.alibaba.csp.sentinel.datasource.";

    @Override
    void run(String addresses, Runnable event) throws Exception {
        System.setProperty("csp.sentinel.log.dir", System.getProperty("JM.LOG.PATH"));
        Properties settings = HeartbeatProgram.loggedIn(addresses);
        ConfigService config = NacosFactory.createConfigService(settings);
        HeartbeatProgram.publish(config, "rules", "[{\"count\":1}]");

        BlockingQueue<Object> rules = new LinkedBlockingQueue<>();
        Class<?> converter = Class.forName(PACKAGE + "Converter");
        Object parser = Proxy.newProxyInstance(
                converter.getClassLoader(), new Class<?>[] {converter}, (_, _, texts) -> rules.add(texts[0]));
        Object source = Class.forName(PACKAGE + "nacos.NacosDataSource")
                .getConstructor(Properties.class, String.class, String.class, converter)
                .newInstance(settings, "orders", "rules", parser);
        await(rules, "[{\"count\":1}]"::equals);
        HeartbeatProgram.publish(config, "rules", "[{\"count\":2}]");
        await(rules, "[{\"count\":2}]"::equals);
        Thread.ofVirtual().start(new FutureTask<>(() -> {
            config.shutDown();
            return source.getClass().getMethod("close").invoke(source);
        }));
    }
}
