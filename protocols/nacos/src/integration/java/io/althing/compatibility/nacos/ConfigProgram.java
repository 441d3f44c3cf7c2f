package io.althing.compatibility.nacos;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/// Uses a `ConfigService` as an application does.
public final class ConfigProgram extends ClientProgram {
    static final String GROUP = "orders";
    static final String FILE = "application.yaml";

    private static final String MD5_OF_FIRST = "270f9e65a80226eccd82c99cdd0dd2fb";

    @Override
    void run(String addresses, Runnable event) throws Exception {
        ConfigService writer = NacosFactory.createConfigService(settings(addresses));
        ConfigService reader = NacosFactory.createConfigService(settings(addresses));
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        check(reader.getConfig(FILE, GROUP, TIMEOUT_MILLIS), null);
        reader.addListener(FILE, GROUP, new AbstractListener() {
            @Override
            public void receiveConfigInfo(String text) {
                received.add(String.valueOf(text));
            }
        });

        check(writer.publishConfig(FILE, GROUP, "a: 1", "yaml"), true);
        await(received, "a: 1"::equals);
        check(reader.getConfig(FILE, GROUP, TIMEOUT_MILLIS), "a: 1");

        check(writer.publishConfigCas(FILE, GROUP, "a: 3", "0123456789abcdef0123456789abcdef"), false);
        check(writer.publishConfigCas(FILE, GROUP, "a: 2", MD5_OF_FIRST), true);
        await(received, "a: 2"::equals);

        // While only this client gets another file.
        event.run();
        await(received, "a: beta"::equals);

        String text = "key: ${secret:changeme}\njwt: {secret: abc, ttl: 3}\npath=C:\\users\\x\n";
        check(writer.publishConfig("exact.properties", GROUP, text, "properties"), true);
        var tenant = settings(addresses);
        tenant.setProperty("namespace", "default");
        ConfigService ofTenant = NacosFactory.createConfigService(tenant);
        check(ofTenant.publishConfig("exact.properties", GROUP, "a=1"), true);
        check(ofTenant.getConfig("exact.properties", GROUP, TIMEOUT_MILLIS), "a=1");
        check(reader.getConfig("exact.properties", GROUP, TIMEOUT_MILLIS), text);
        ofTenant.shutDown();

        check(writer.removeConfig(FILE, GROUP), true);
        writer.shutDown();
        reader.shutDown();
    }
}
