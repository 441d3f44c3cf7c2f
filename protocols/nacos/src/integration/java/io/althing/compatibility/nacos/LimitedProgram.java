package io.althing.compatibility.nacos;

import com.alibaba.nacos.api.config.ConfigService;

/// Is refused while its user is above a limit of bytes. The first event sets it, the second removes it.
public final class LimitedProgram extends ClientProgram {
    @Override
    void run(String addresses, Runnable event) throws Exception {
        ConfigService client = LoginProgram.connect(addresses, LoginProgram.PASSWORD);
        event.run();
        check(client.publishConfig("limited", LoginProgram.GROUP, "x".repeat(1_000)), true);
        check(client.publishConfig("limited", LoginProgram.GROUP, "2"), false);
        event.run();
        check(client.publishConfig("limited", LoginProgram.GROUP, "3"), true);
        client.shutDown();
    }
}
