package io.althing.compatibility.rocketmq;

import io.althing.compatibility.rocketmq.ClassicSteps.Step;
import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import io.althing.platform.differential.ListedDifferences;
import io.althing.testkit.peer.NewerClients;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Sends generated sequences of calls through the classic client to RocketMQ 4.9.4 and to a member,
/// and compares every field and property of each result and of each message.
@Tag("thorough")
class ClassicDifferentialTest {
    /// A sequence mostly waits for delays and retries, so many run at once.
    private static final int CONCURRENT_SEQUENCES = 10;

    private static final String BROKER_SETTINGS = """
            brokerName=althing
            autoCreateTopicEnable=false
            enablePropertyFilter=true
            transactionCheckInterval=3000
            mappedFileSizeCommitLog=67108864
            mappedFileSizeConsumeQueue=20000
            maxHashSlotNum=10000
            maxIndexNum=1000000
            diskMaxUsedSpaceRatio=95
            brokerFastFailureEnable=false
            osPageCacheBusyTimeOutMills=60000
            """;

    private final AtomicInteger runs = new AtomicInteger();

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void clientsSeeWhatRocketMqShowsThem(@TempDir Path folder) throws Exception {
        try (var broker = RealBroker.start("rocketmq4", BROKER_SETTINGS, folder);
                var member = new RocketMqCluster(1, false)) {
            List<String> ours = List.of(member.nameServers());
            NewerClients.check("rocketmq", broker.port(broker.size() - 1));
            // The client has a few fixed timeouts of 3 s, which many clients that start in a cold JVM would exceed.
            compareAll(List.of(List.of()), broker.endpoints(), ours);
            Differential.inBatches(
                            ClassicSteps::generate,
                            CONCURRENT_SEQUENCES,
                            all -> compareAll(all, broker.endpoints(), ours))
                    .allowing(ListedDifferences.read(getClass(), "/intended-differences.txt"))
                    .shrinkingBy(Differential::shorterLists)
                    .check(100);
        }
    }

    private List<List<Difference>> compareAll(List<List<Step>> sequences, List<String> original, List<String> ours)
            throws Exception {
        try (var threads = Executors.newCachedThreadPool()) {
            List<Future<List<Object>>> expected = new ArrayList<>();
            List<Future<List<Object>>> actual = new ArrayList<>();
            for (List<Step> steps : sequences) {
                String name = "run" + runs.incrementAndGet();
                expected.add(threads.submit(() -> ClassicSession.run(original, name, steps)));
                actual.add(threads.submit(() -> ClassicSession.run(ours, name, steps)));
            }
            List<List<Difference>> differences = new ArrayList<>();
            for (int i = 0; i < sequences.size(); i++) {
                differences.add(compare(
                        sequences.get(i), expected.get(i).get(), actual.get(i).get()));
            }
            return differences;
        }
    }

    /// Stops after a step that has stored different numbers of messages, because all later offsets
    /// differ then.
    private static List<Difference> compare(List<Step> steps, List<Object> expected, List<Object> actual) {
        List<Difference> found = new ArrayList<>();
        for (int i = 0;
                i < steps.size() && found.stream().noneMatch(each -> each.path().equals("/arrived"));
                i++) {
            found.addAll(Difference.between(steps.get(i), expected.get(i), actual.get(i)));
        }
        return found;
    }
}
