package io.althing.acceptance.reach.client;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.Tls;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Uses the Java SDK.
public final class NativeUse implements ClientUse {
    private @Nullable Althing althing;

    @Override
    public void run(Target target, String value) throws Exception {
        if (althing == null) {
            var options = AlthingOptions.defaults();
            althing = Althing.connect(
                    target.urls(2379, ""),
                    target.authority() instanceof Path authority ? options.tls(Tls.trusting(authority)) : options);
        }
        var keys = althing.kv();
        keys.put(target.name(), value).await();
        Target.expect(
                value,
                () -> keys.get(target.name()).await().orElseThrow().value().utf8());
    }
}
