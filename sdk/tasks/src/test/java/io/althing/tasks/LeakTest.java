package io.althing.tasks;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.tasks.Programs.Counter;
import io.ray.api.ActorHandle;
import io.ray.api.ObjectRef;
import io.ray.api.Ray;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// References of every kind leave no object behind: 100,000, or a million with more effort.
@Timeout(300)
class LeakTest {
    @AfterEach
    void stop() {
        Ray.shutdown();
    }

    @Test
    @Tag("extended")
    void referencesLeaveNoObjectBehind() {
        Programs.init("ray.run-mode", "LOCAL");
        File objects = new File(Ray.getRuntimeContext().getAllNodeInfo().get(0).objectStoreSocketName);
        ActorHandle<Counter> actor =
                Ray.actor(Counter::new, 0).setName("borrower").remote();
        for (int round = 0; round < (Integer.getInteger("althing.effort", 1) > 1 ? 100 : 10); round++) {
            round(actor);
        }
        Programs.collectUntil(() -> actor.task(Counter::owned).remote().get() == 0);
        Programs.collectUntil(() -> Tasks.ownedObjects() == 0);
        Programs.collectUntil(() -> requireNonNull(objects.list()).length == 0);
    }

    /// Makes more than 10,000 references: values, results, borrowed ones, nested ones and files.
    private static void round(ActorHandle<Counter> actor) {
        List<ObjectRef<Integer>> refs = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            refs.add(i % 100 == 0 ? Ray.task(Programs::add, i, 1).remote() : Ray.put(i));
        }
        assertThat(Tasks.ownedObjects()).isGreaterThanOrEqualTo(refs.size());
        assertThat(actor.task(Counter::count, Ray.put(List.copyOf(refs.subList(0, 101))))
                        .remote()
                        .get())
                .isEqualTo(101);
        assertThat(actor.task(Counter::putInside, "text").remote().get().get(0).get())
                .isEqualTo("text");
        assertThat(Ray.task(Programs::incremented, new byte[110_000]).remote().get())
                .hasSize(110_000);
    }
}
