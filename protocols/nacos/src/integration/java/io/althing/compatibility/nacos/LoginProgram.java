package io.althing.compatibility.nacos;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.PropertyKeyConst;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.exception.NacosException;
import java.util.Properties;

/// Logs in as the user `ann`, who may change the configuration of the group `orders` only.
public final class LoginProgram extends ClientProgram {
    static final String USER = "ann";
    static final String PASSWORD = "secret";
    static final String GROUP = "orders";

    static ConfigService connect(String addresses, String password) throws NacosException {
        Properties settings = settings(addresses);
        settings.put(PropertyKeyConst.USERNAME, USER);
        settings.put(PropertyKeyConst.PASSWORD, password);
        return NacosFactory.createConfigService(settings);
    }

    @Override
    void run(String addresses, Runnable event) throws Exception {
        ConfigService right = connect(addresses, PASSWORD);
        check(right.publishConfig("a", GROUP, "1"), true);
        check(right.getConfig("a", GROUP, TIMEOUT_MILLIS), "1");
        check(right.publishConfig("a", "others", "1"), false);
        right.shutDown();

        ConfigService wrong = connect(addresses, "wrong");
        check(wrong.publishConfig("a", GROUP, "2"), false);
        wrong.shutDown();
    }
}
