package io.althing.example.todo;

import static io.althing.example.todo.TodoState.MACHINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.example.todo.api.AddRequest;
import io.althing.example.todo.api.ListRequest;
import io.althing.example.todo.api.TodosGrpc;
import io.althing.simulation.Simulation;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.SimulationScript;
import io.althing.simulation.workload.ModuleWorkload;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.grpc.ManagedChannelBuilder;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TodoTest {
    @Test
    @Tag("extended")
    void anItemBecomesOverdue() {
        try (TestCluster cluster = TestCluster.start(1)) {
            var channel = ManagedChannelBuilder.forTarget(cluster.endpoint(0).getAuthority())
                    .usePlaintext()
                    .build();
            var todos = TodosGrpc.newBlockingStub(channel);
            todos.add(AddRequest.newBuilder()
                    .setText("buy milk")
                    .setDueInSeconds(1)
                    .build());
            var all = ListRequest.getDefaultInstance();
            Polling.await(
                    "overdue",
                    Duration.ofSeconds(30),
                    () -> todos.list(all).getItems(0).getIsOverdue());
            channel.shutdownNow();
        }
    }

    @Test
    @Tag("thorough")
    void itemsAndDeadlinesAgreeAfterCrashesAndPartitions() {
        ModuleWorkload clients = (store, random) -> {
            var ids = TodoState.ITEMS.all().keys(store.keys(MACHINE.number()), 10);
            return ids.size() < 10
                    ? MACHINE.command(new TodoState.Add("an item", random.nextLong(3_000)))
                    : MACHINE.command(new TodoState.Finish(ids.get(random.nextInt(10))));
        };
        for (long seed = 1; seed <= 3; seed++) {
            var result = Simulation.run(SimulationScript.draw(seed), TraceListener.NONE, clients);
            assertThat(result.failure()).as("seed %d", seed).isNull();
        }
    }

    @Test
    void everyTableSaysWhatRemovesItsRows() {
        assertThat(TodoState.MACHINE.retentions()).containsOnlyKeys(TodoState.ITEMS);
        new TodoFeature().teamRows(MACHINE).check(MACHINE.tables());
    }
}
