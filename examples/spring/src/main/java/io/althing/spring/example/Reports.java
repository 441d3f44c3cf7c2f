package io.althing.spring.example;

import io.althing.client.Althing;
import io.althing.client.error.AlthingException;
import io.althing.client.guard.Fence;
import io.althing.client.guard.KvGuard;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Put;
import io.althing.client.kv.Result;
import io.althing.spring.leader.Leader;
import io.althing.spring.leader.LeaderElections;
import io.althing.spring.leader.LeadershipAcquired;
import io.althing.spring.leader.LeadershipLost;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/// Writes reports on only one instance of the application at a time, and numbers them without gaps
/// or duplicates.
///
/// An election selects the instance. The fencing token is checked where the report is stored. So an
/// instance that was paused and replaced may continue to run its method, but cannot write.
@Component
class Reports {
    private final Althing althing;
    private final LeaderElections elections;
    private final Output output;

    Reports(Althing althing, LeaderElections elections, Output output) {
        this.althing = althing;
        this.elections = elections;
        this.output = output;
    }

    @Leader("examples/reports")
    @Scheduled(fixedDelay = 200)
    void write() {
        try {
            Fence fence = elections.fence("examples/reports");
            KvGuard guard = new KvGuard(althing.kv());
            long report = last(guard, fence) + 1;
            Put text = Put.of("examples/reports/" + report, "by " + output.instance());
            Put count = Put.of(Bytes.of("examples/reports/last"), Bytes.of(report));
            guard.commit(fence, text, count).await();
            output.say("writes report " + report);
        } catch (AlthingException e) {
            // Another instance leads now, or the cluster was unreachable. The next leader continues with this report.
            output.say("cannot write: " + e.getMessage());
        }
    }

    /// Returns the number of the last report. This read also uses the fencing token, so that no
    /// write of an earlier leader can take effect after it.
    private static long last(KvGuard guard, Fence fence) {
        Result read =
                guard.commit(fence, Get.key("examples/reports/last")).await().get(0);
        return ((Result.Found) read)
                .first()
                .map(KeyValue::value)
                .map(Bytes::asLong)
                .orElse(0L);
    }

    @EventListener
    void began(LeadershipAcquired event) {
        output.say("leads");
    }

    @EventListener
    void ended(LeadershipLost event) {
        output.say("leads no longer: " + event.reason());
    }
}
