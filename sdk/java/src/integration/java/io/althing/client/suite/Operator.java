package io.althing.client.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.coordination.LockState;
import io.althing.client.error.NotFoundException;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.TopicSettings;
import java.time.Duration;
import java.util.List;

/// Prepares and inspects the cluster for the scenarios, over connections that no fault breaks.
record Operator(Althing althing) {
    /// Creates a consumer group and a topic with this name, and the topic to which steps publish.
    void createTopic(String name) {
        var admin = althing.messagingAdmin();
        admin.create(TopicSettings.of(name)).await();
        admin.create(TopicSettings.of(name + "-out")).await();
        admin.create(GroupSettings.of(name).maxAttempts(1_000).delays(Duration.ofMillis(10), Duration.ofMillis(100)))
                .await();
    }

    /// Creates a consumer group and a topic with this name. The topic has these scripts, in order.
    void createQueue(String name, int attemptsMax, List<Script> scripts) {
        var admin = althing.messagingAdmin();
        admin.create(TopicSettings.of(name).queues(1)).await();
        Duration delay = Duration.ofMillis(10);
        admin.create(GroupSettings.of(name).maxAttempts(attemptsMax).delays(delay, delay))
                .await();
        publish(name, scripts);
    }

    /// Publishes the texts of these objects in one request.
    void publish(String topic, List<?> texts) {
        NewMessage[] messages =
                texts.stream().map(each -> NewMessage.of(each.toString())).toArray(NewMessage[]::new);
        althing.topic(topic).publish(messages).await();
    }

    List<String> deadLetters(String group) {
        boolean hasAny = althing.messagingAdmin().group(group).await().deadLetters() > 0;
        return hasAny ? messages(group + ".dead-letters") : List.of();
    }

    List<String> messages(String topic) {
        return althing.topic(topic).fetch(0, 0, 1_000, 0, Duration.ZERO).await().stream()
                .map(ReceivedMessage::text)
                .toList();
    }

    boolean isConsumed(String group) {
        return althing.messagingAdmin().group(group).await().topics().stream()
                .allMatch(each -> each.waiting() + each.delivered() + each.retries() + each.blocked() == 0);
    }

    String value(String key) {
        return althing.kv().get(key).await().map(each -> each.value().utf8()).orElse("");
    }

    /// Returns how often a key was written since it was created; 0 if it does not exist.
    long version(String key) {
        return althing.kv().get(key).await().map(KeyValue::version).orElse(0L);
    }

    long put(String key, String value) {
        return althing.kv().put(key, value).await().revision();
    }

    long revision() {
        return althing.kv().get(Get.key("any")).await().revision();
    }

    LockState lock(String name) {
        return althing.locks().lockState(name).await();
    }

    long release(String application, String text) {
        var file = new ConfigFile(ConfigFile.Format.TEXT, text);
        var publication = new ConfigAdmin.Publication(ConfigName.of(application, "settings"), file, ConfigAdmin.ANY);
        return althing.configAdmin().publish(List.of(publication), "").await();
    }

    /// Waits until a configuration lists the client of the same name with the last release.
    void awaitListed(String name) {
        Driver.await("the client is listed", () -> {
            var found = althing.configAdmin()
                    .describe(ConfigName.of(name, "settings"))
                    .await();
            long release = found.releases().getFirst().revision();
            return found.clients().stream().anyMatch(each -> each.client().equals(name) && each.release() == release);
        });
    }

    boolean hasSaga(String id) {
        try {
            althing.transactions().describe(id).await();
            return true;
        } catch (NotFoundException _) {
            return false;
        }
    }

    boolean isCommitted(String saga) {
        return althing.transactions().describe(saga).await().isCommitted();
    }

    boolean isProcessed(String topic, String text) {
        return version(topic + "/count/" + text) > 0;
    }

    /// Checks that each of these messages, and no other, has had each effect of a step exactly once.
    /// Returns the ids of the sagas.
    List<String> checkSteps(String topic, List<String> texts) {
        texts.forEach(text -> Driver.await(text + " is processed", () -> isProcessed(topic, text)));
        texts.forEach(
                text -> assertThat(value(topic + "/count/" + text)).as(text).isEqualTo("1"));
        assertThat(value(topic + "/total")).isEqualTo(Integer.toString(texts.size()));
        List<String> runs = messages(topic + "-out");
        assertThat(runs).map(each -> each.replaceAll("-.*", "")).containsExactlyInAnyOrderElementsOf(texts);
        assertThat(runs).allMatch(this::hasSaga);
        return runs;
    }
}
