package io.althing.cli.migrate.rocketmq;

import io.althing.cli.command.Argument;
import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.MigrateCommand;
import io.althing.cli.migrate.engine.Part;
import io.althing.cli.migrate.engine.Part.Match;
import io.althing.cli.migrate.initial.InitialFile;
import io.althing.cli.migrate.initial.TopicList;
import io.althing.cli.migrate.rocketmq.TopicCopy.QueueCopy;
import io.althing.client.Althing;
import io.althing.client.error.NotFoundException;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.MessagingAdmin;
import io.althing.client.messaging.MessagingAdmin.GroupState;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.rpc.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The command `migrate from rocketmq`. It copies topics, groups, their offsets and the messages
/// that are not consumed yet.
public final class RocketMqMigration extends MigrateCommand {
    /// The position at which a consumer group continues in a topic.
    ///
    /// @param offsets the offset in each queue of the cluster's topic
    private record Progress(String topic, String group, List<Long> offsets) {}

    private final List<SourceBroker> brokers = new ArrayList<>();
    private final Argument<String> accessKey = option(
            "--access-key", "KEY", "of an administrator of RocketMQ; its secret is read from $ALTHING_FROM_PASSWORD");
    private final Argument<String> skipped = option("--skip", "TOPICS", "topics that do not move, separated by commas");

    public RocketMqMigration() {
        super(
                "rocketmq",
                "NAME-SERVER:PORT",
                "the folder store of a stopped broker, a folder with those of all brokers, or a list of topics",
                "Copy RocketMQ's topics and groups, and the messages that are not yet consumed.");
    }

    @Override
    protected void readFile(Path file, Althing althing, Inventory inventory) throws IOException {
        if (Files.isRegularFile(file) && InitialFile.formatOf(file) == InitialFile.Format.TOPICS) {
            addTopics(TopicList.read(file), althing.messagingAdmin(), inventory);
            return;
        }
        BrokerFiles.openAll(file, this::add);
        read(althing, inventory);
    }

    /// Adds the topics of a list. A topic that exists keeps its settings.
    private static void addTopics(List<TopicList.Topic> topics, MessagingAdmin admin, Inventory inventory) {
        inventory.add(topicsPart(topics.stream().map(TopicList.Topic::settings).toList(), admin));
    }

    private static Part<TopicSettings> topicsPart(List<TopicSettings> topics, MessagingAdmin admin) {
        return Part.single(
                "topics",
                topics,
                TopicSettings::name,
                topic -> Match.of(find(admin.topic(topic.name())) != null, true),
                topic -> admin.create(topic).await());
    }

    @Override
    protected void readRunning(String address, Althing althing, Inventory inventory) throws IOException {
        brokers.clear();
        // The first name server is enough, because each one knows all brokers.
        RunningBroker.connectAll(
                address.split(";", 2)[0], new RunningBroker.Login(accessKey.get(), sourcePassword()), this::add);
        read(althing, inventory);
    }

    private void read(Althing althing, Inventory inventory) throws IOException {
        MessagingAdmin admin = althing.messagingAdmin();
        // Read how far each broker has delivered its delayed messages before reading where its queues end. A
        // message that becomes due in between is then copied twice; in the opposite order, it would be lost.
        var delivered = new ArrayList<DelayedMessages.Delivered>();
        for (SourceBroker broker : brokers) {
            delivered.add(DelayedMessages.Delivered.of(broker));
        }
        var catalog =
                new SourceCatalog(inventory, Set.copyOf(List.of(skipped.get().split(","))));
        for (SourceBroker broker : brokers) {
            catalog.add(broker);
        }
        var delayed = new DelayedMessages(althing, catalog.topics, inventory);
        for (var each : delivered) {
            delayed.add(each);
        }
        for (String name : delayed.targetTopics()) {
            if (catalog.orderedTopics.remove(name)) {
                inventory.omit(
                        "the type FIFO of topics with delayed messages",
                        name,
                        "a FIFO topic of the cluster accepts no delayed message, so these topics accept all types:"
                                + " only ordered groups read them in order");
            }
        }
        var topics = new ArrayList<TopicCopy>();
        for (var topic : catalog.topics.entrySet()) {
            String name = topic.getKey();
            topics.add(TopicCopy.plan(
                    name, topic.getValue(), catalog.orderedTopics.contains(name), find(admin.topic(name)), althing));
        }
        inventory.add(topicsPart(topics.stream().map(TopicCopy::settings).toList(), admin));
        inventory.add(Part.single(
                "groups",
                List.copyOf(catalog.groups.values()),
                GroupSettings::name,
                group -> compare(group, find(admin.group(group.name()))),
                group -> admin.save(group).await()));
        inventory.add(new QueuedMessages(althing, topics).part());
        inventory.add(Part.single(
                "offsets of groups",
                topics.stream().flatMap(RocketMqMigration::progress).toList(),
                each -> each.group() + " in " + each.topic(),
                each -> compare(each, find(admin.group(each.group()))),
                each -> admin.seekOffsets(each.topic(), each.group(), each.offsets())
                        .await()));
        inventory.add(delayed.part());
        inventory.mention("messages that all groups have consumed", "a new group begins with the oldest copy");
        inventory.mention("open transactions, and messages that POP consumers hold", "stop the clients in order first");
        inventory.mention("offsets of broadcasting consumers", "they begin with the oldest copy");
        inventory.mention("access keys", "create users with ctl user add");
    }

    /// Waits for the answer and returns its value, or null if the topic or group does not exist.
    static <T> @Nullable T find(Answer<T> answer) {
        try {
            return answer.await();
        } catch (NotFoundException _) {
            return null;
        }
    }

    private static Match compare(GroupSettings group, @Nullable GroupState found) {
        return found == null
                ? Match.MISSING
                : Match.of(
                        true,
                        found.settings().isOrdered() == group.isOrdered()
                                && found.settings().maxAttempts() == group.maxAttempts());
    }

    private static Stream<Progress> progress(TopicCopy topic) {
        return topic.queues().stream()
                .flatMap(queue -> queue.source().offsets().keySet().stream())
                .distinct()
                .map(group -> new Progress(
                        topic.settings().name(),
                        group,
                        topic.queues().stream()
                                .map(queue -> offset(queue, group))
                                .toList()));
    }

    private static long offset(QueueCopy queue, String group) {
        return Math.max(0, queue.source().offsets().getOrDefault(group, queue.start()) - queue.shift());
    }

    /// Compares a group's offsets. If the group is behind in the cluster, it has only consumed more
    /// in RocketMQ since, and counts as missing. If it is ahead, that is a conflict, because moving
    /// it back would deliver messages again.
    private static Match compare(Progress progress, @Nullable GroupState group) {
        if (group == null) {
            return Match.MISSING;
        }
        var offsets = group.topics().stream()
                .filter(each -> each.topic().equals(progress.topic()))
                .flatMap(
                        each -> each.offsets().stream().limit(progress.offsets().size()))
                .toList();
        boolean isAhead = IntStream.range(0, offsets.size())
                .anyMatch(i -> offsets.get(i) > progress.offsets().get(i));
        return isAhead ? Match.DIFFERENT : Match.of(offsets.equals(progress.offsets()), true);
    }

    private void add(SourceBroker broker) {
        brokers.add(broker);
        closeAtEnd(broker);
    }
}
