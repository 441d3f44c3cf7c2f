package io.althing.feature.kubernetes.controller.batch;

import static io.althing.feature.kubernetes.controller.ExampleObjects.NOW;
import static io.althing.feature.kubernetes.controller.ExampleObjects.json;
import static io.althing.feature.kubernetes.controller.ExampleObjects.object;
import static io.althing.feature.kubernetes.object.ApiResource.CRON_JOBS;
import static io.althing.feature.kubernetes.object.ApiResource.JOBS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.kubernetes.controller.ExampleObjects;
import io.althing.feature.kubernetes.controller.ExampleStore;
import io.althing.feature.kubernetes.object.CronSchedule;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CronJobTest {
    private static final long HOUR = 3_600_000;

    private final ExampleStore store = new ExampleStore();

    private void start(String spec) {
        store.put(
                CRON_JOBS.key("shop", "report"),
                object(CRON_JOBS, "report", "'spec':{'schedule':'@hourly','jobTemplate':{'spec':{}}," + spec + "}"));
    }

    private List<String> reconcile(long nowMillis) {
        return ExampleObjects.apply(
                CronJobReconciler.plan(store.list(CRON_JOBS).getFirst(), store.list(JOBS), nowMillis), store);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            */20 * * * *      | ''            | 2026-03-02T12:20:00Z
            5/30 9-11 * * *   | ''            | 2026-03-03T09:05:00Z
            0 0 13 * FRI      | ''            | 2026-03-06T00:00:00Z
            0 0 29 feb ?      | ''            | 2028-02-29T00:00:00Z
            @daily            | Asia/Kolkata  | 2026-03-02T18:30:00Z
            30 2 29 3 *       | Europe/Berlin | 2027-03-29T00:30:00Z
            @every 1h30m      | ''            | 2026-03-02T13:30:00Z
            """)
    void findsTheNextTime(String schedule, String zone, Instant next) {
        assertThat(Instant.ofEpochMilli(CronSchedule.parse(schedule, zone).next(NOW)))
                .isEqualTo(next);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "* * * *",
                "60 * * * *",
                "*/0 * * * *",
                "5-1 * * * *",
                "* * * * 7",
                "@often",
                "@every 5s",
                "@every x"
            })
    void refuses(String schedule) {
        assertThatThrownBy(() -> CronSchedule.parse(schedule, "")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theLatestTimeIsTheLastOfAllTimes() {
        var random = new SplittableRandom(1);
        for (String text : List.of("* * * * *", "*/7 3 * * *", "* * 3 * *", "0 0 30 2 *", "@every 7m")) {
            var schedule = CronSchedule.parse(text, "America/New_York");
            long until = NOW + random.nextLong(200 * HOUR);
            long last = 0;
            for (long time = schedule.next(NOW); time <= until; time = schedule.next(time)) {
                last = time;
            }
            assertThat(schedule.latest(NOW, until)).as(text).isEqualTo(last);
        }
    }

    @Test
    void aTimeRunsOnceAlthoughItsJobIsDeleted() {
        start("'successfulJobsHistoryLimit':0");
        assertThat(reconcile(NOW + HOUR - 1)).isEmpty();
        assertThat(reconcile(NOW + 500 * HOUR)).containsExactly("SuccessfulCreate");
        store.list(JOBS).getFirst().set("status", json("{'conditions':[{'type':'Complete','status':'True'}]}"));
        assertThat(reconcile(NOW + 500 * HOUR)).containsExactly("SuccessfulDelete");
        assertThat(reconcile(NOW + 500 * HOUR)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'concurrencyPolicy':'Allow'   | SuccessfulCreate
            'concurrencyPolicy':'Forbid'  | JobAlreadyActive
            'concurrencyPolicy':'Replace' | SuccessfulDelete SuccessfulCreate
            'startingDeadlineSeconds':30  | MissSchedule
            'suspend':true                | ""
            """)
    void theSecondTimeFollowsThePolicy(String spec, String events) {
        start(spec);
        reconcile(NOW + HOUR);
        assertThat(String.join(" ", reconcile(NOW + 2 * HOUR + 60_000))).isEqualTo(events);
    }
}
