package io.althing.feature.tasks.service.nativeapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.api.v1.TaskCall;
import io.althing.api.v1.TaskObject;
import io.althing.api.v1.TaskReport;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProcessReportsTest {
    private long nowNanos;
    private final ProcessReports reports = new ProcessReports(() -> nowNanos, pool -> pool.split("-", -1)[0]);

    private void report(String process, String id, String state, int objects) {
        reports.add(
                "",
                TaskReport.newBuilder()
                        .setProcess(process)
                        .addCalls(TaskCall.newBuilder().setId(id).setState(state))
                        .addAllObjects(Collections.nCopies(objects, TaskObject.getDefaultInstance()))
                        .build());
    }

    @Test
    void theOpenCallsOfASilentProcessAreLostAndItsObjectsAreForgotten() {
        report("driver", "1", "RUNNING", 1);
        report("driver", "2", "RUNNING", 1);
        report("driver", "1", "FINISHED", 1);
        assertThat(reports.list("", 0, 10).getCallsList())
                .map(TaskCall::getState)
                .containsExactly("FINISHED", "RUNNING");

        nowNanos += TimeUnit.SECONDS.toNanos(15);

        assertThat(reports.list("", 0, 10).getCallsList())
                .map(TaskCall::getState)
                .containsExactly("FINISHED", "LOST");
        assertThat(reports.list("", 0, 10).getProcessesList()).isEmpty();
    }

    @Test
    void aFloodOfReportsTakesBoundedMemory() {
        for (int i = 0; i < 1_100; i++) {
            report("worker " + i, "1", "FINISHED", 300);
        }

        var all = reports.list("", 0, Integer.MAX_VALUE);

        assertThat(all.getCallsList()).hasSize(1_000);
        assertThat(all.getProcessesList()).hasSize(500).allMatch(each -> each.getObjectsCount() == 256);
    }

    @Test
    void aFloodFromManyPoolsOfOneTeamDisplacesNothingOfAnother() {
        var report = TaskReport.newBuilder()
                .addCalls(TaskCall.newBuilder().setId("1"))
                .build();
        reports.add("bank", report);
        for (int i = 0; i < 1_100; i++) {
            reports.add("shop-" + i, report);
        }

        assertThat(reports.list("bank", 0, 10).getCallsList()).hasSize(1);
        assertThat(reports.list("bank", 0, 10).getProcessesList()).hasSize(1);
    }
}
