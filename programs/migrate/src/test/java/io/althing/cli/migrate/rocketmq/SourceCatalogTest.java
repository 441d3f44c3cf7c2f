package io.althing.cli.migrate.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.migrate.Inventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourceCatalogTest {
    @TempDir
    Path store;

    /// Reads a store with one topic and one group, and returns the number of items that are left
    /// out.
    private long leftOut(int permission, String group) throws IOException {
        Files.createDirectories(store.resolve("commitlog"));
        Path config = Files.createDirectories(store.resolve("config"));
        Files.writeString(
                config.resolve("topics.json"),
                "{\"topicConfigTable\":{\"orders\":{\"perm\":%d,\"readQueueNums\":1}}}".formatted(permission));
        Files.writeString(
                config.resolve("subscriptionGroup.json"),
                "{\"subscriptionGroupTable\":{\"mail\":{%s}}}".formatted(group.replace('\'', '"')));
        var brokers = new ArrayList<SourceBroker>();
        BrokerFiles.openAll(store, brokers::add);
        var inventory = new Inventory();
        var catalog = new SourceCatalog(inventory, Set.of());
        try (SourceBroker broker = brokers.getFirst()) {
            catalog.add(broker);
        }
        assertThat(catalog.topics).containsOnlyKeys("orders");
        assertThat(catalog.groups).containsOnlyKeys("mail");
        return inventory.leftOut();
    }

    @Test
    void defaultSettingsLeaveNothingOut() throws IOException {
        assertThat(leftOut(6, "'consumeEnable':true,'groupRetryPolicy':{'type':'CUSTOMIZED'}"))
                .isZero();
    }

    @Test
    void theRestrictionOfAReadOnlyOrWriteOnlyTopicIsReported() throws IOException {
        assertThat(leftOut(4, "")).isOne();
        assertThat(leftOut(2, "")).isOne();
    }

    @Test
    void aGroupThatIsTurnedOffIsReported() throws IOException {
        assertThat(leftOut(6, "'consumeEnable':false")).isOne();
    }

    @Test
    void aBanOnBroadcastingIsReported() throws IOException {
        assertThat(leftOut(6, "'consumeBroadcastEnable':false")).isOne();
    }

    @Test
    void aRetryPolicyIsReported() throws IOException {
        assertThat(leftOut(6, "'groupRetryPolicy':{'customizedRetryPolicy':{'next':[1000]}}"))
                .isOne();
        assertThat(leftOut(6, "'groupRetryPolicy':{'type':'EXPONENTIAL','exponentialRetryPolicy':{}}"))
                .isOne();
    }
}
