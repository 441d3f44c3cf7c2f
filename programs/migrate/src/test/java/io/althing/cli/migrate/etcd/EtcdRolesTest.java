package io.althing.cli.migrate.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.kv.Bytes;
import io.althing.client.kv.Keys;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EtcdRolesTest {
    @Test
    void theKeysAroundThePrefixStayWritable() {
        var before = Map.of(Keys.all(), "READWRITE", Keys.one("b/1"), "WRITE", Keys.one("c"), "WRITE");
        assertThat(EtcdRoles.readOnly(before, Keys.prefix("b/")))
                .isEqualTo(Map.of(
                        Keys.all(),
                        "READ",
                        Keys.one("b/1"),
                        "NONE",
                        Keys.one("c"),
                        "WRITE",
                        Keys.between(Keys.all().from(), Bytes.of("b/")),
                        "WRITE",
                        Keys.from(Bytes.of("b0")),
                        "WRITE"));
    }
}
