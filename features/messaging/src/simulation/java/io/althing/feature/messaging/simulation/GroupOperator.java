package io.althing.feature.messaging.simulation;

import static io.althing.feature.messaging.simulation.OperatedGroup.DEAD_LETTERS;
import static io.althing.feature.messaging.simulation.OperatedGroup.GROUP;
import static io.althing.feature.messaging.simulation.OperatedGroup.TOPIC;

import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// An operator who issues every administrative command of topics and groups at random moments, and
/// repeats it at once or a little later.
final class GroupOperator {
    private static final int QUEUES_MAX = 3;

    private record Repetition(long dueMillis, MessagingOperation command) {}

    private final OperatedGroup run;
    private final RandomGenerator random;
    private final List<Repetition> repetitions = new ArrayList<>();

    GroupOperator(OperatedGroup run) {
        this.run = run;
        this.random = run.random;
    }

    void act() {
        if (run.happens(6)) {
            MessagingOperation command = draw();
            run.write(command);
            for (int i = random.nextInt(3); i > 0; i--) {
                repetitions.add(new Repetition(run.nowMillis + random.nextLong(1_500), command));
            }
        }
        var due = repetitions.stream()
                .filter(each -> each.dueMillis() <= run.nowMillis)
                .toList();
        repetitions.removeAll(due);
        due.forEach(each -> run.write(each.command()));
        if (run.happens(15)) {
            repair();
        }
    }

    /// Creates the topic and the group if they are missing, and replays all dead letters.
    void repair() {
        if (run.reader().topic(TOPIC) == null) {
            run.write(new MessagingOperation.SaveTopic(OperatedGroup.topic(1), true));
        }
        if (run.reader().group(GROUP) == null) {
            run.write(saveGroup());
        }
        run.write(new MessagingOperation.ReplayDeadLetters(TOPIC, GROUP, 0, 1_000));
    }

    private MessagingOperation draw() {
        int queues = run.reader().topic(TOPIC) instanceof Topic topic ? topic.queues() : 1;
        int queue = random.nextInt(queues);
        long end = run.reader().queue(TOPIC, queue).nextOffset();
        return switch (random.nextInt(24)) {
            case 0 -> new MessagingOperation.DeleteGroup(GROUP);
            case 1 -> new MessagingOperation.DeleteTopic(random.nextInt(3) == 0 ? TOPIC : DEAD_LETTERS);
            case 2 -> new MessagingOperation.DeleteTopic(DEAD_LETTERS);
            case 3 -> new MessagingOperation.SaveTopic(Topic.of(DEAD_LETTERS, TopicType.ANY), false);
            case 4 -> saveTopic(Math.min(QUEUES_MAX, queues + 1));
            case 5, 6 -> saveGroup();
            case 7 -> new MessagingOperation.SeekTime(TOPIC, GROUP, run.nowMillis - random.nextLong(-1_000, 8_000));
            case 8, 9, 10, 11 -> new MessagingOperation.SeekOffset(TOPIC, GROUP, queue, end - random.nextInt(10));
            case 12 -> new MessagingOperation.DiscardDeadLetters(GROUP, List.of(deadLetter()), 0);
            case 13 -> new MessagingOperation.DiscardDeadLetters(GROUP, List.of(), 1 + deadLetter());
            case 14, 15, 16, 17 ->
                new MessagingOperation.ReplaySelected(TOPIC, GROUP, List.of(deadLetter(), deadLetter()));
            default -> new MessagingOperation.ReplayDeadLetters(TOPIC, GROUP, 0, random.nextInt(1, 10));
        };
    }

    /// Returns a change of the queues, the retention and the quota. They are too large to delete a
    /// message during a run.
    private MessagingOperation saveTopic(int queues) {
        long retentionMillis = random.nextLong(1L << 30, 1L << 40);
        long quotaMessages = random.nextInt(2) * 100L;
        return new MessagingOperation.SaveTopic(
                new Topic(TOPIC, TopicType.ANY, queues, retentionMillis, 1L << 40, quotaMessages, 0), false);
    }

    private MessagingOperation saveGroup() {
        var group = new ConsumerGroup(GROUP, random.nextBoolean(), random.nextInt(1, 3), 100, 500);
        return new MessagingOperation.SaveGroup(group, false);
    }

    /// Returns the offset of a dead letter, or 0 if there is none.
    private long deadLetter() {
        var letters = run.reader().messages(DEAD_LETTERS, 0, 0, 1_000, 1 << 20);
        return letters.isEmpty()
                ? 0
                : letters.get(random.nextInt(letters.size())).position().offset();
    }
}
