package io.althing.example.todo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.feature.Features;
import io.althing.simulation.Simulation;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.SimulationScript;
import io.althing.simulation.workload.ModuleWorkload;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.engine.MemoryDirectory;
import io.althing.testkit.TestCluster;
import java.net.Socket;
import java.util.List;
import java.util.Scanner;
import org.junit.jupiter.api.Test;

class TodoTest {
    @Test
    void anItemIsFreeAgainWhenItsOwnersLeaseEnds() {
        Store store = Store.open(new MemoryDirectory().open(), Features.stateMachines());
        store.apply(1, 1, List.of(Command.GrantLease.ofSeconds(0xa, 60), TodoStateMachine.command("add buy milk")));
        store.apply(1, 2, List.of(TodoStateMachine.command("take 2 a")));
        store.publish();
        assertThat(TodoStateMachine.list(store)).isEqualTo("2 buy milk (taken)\n");
        store.apply(1, 3, List.of(new Command.RevokeLease(0xa)));
        store.publish();
        assertThat(TodoStateMachine.list(store)).isEqualTo("2 buy milk\n");
    }

    @Test
    void whatIsAddedOverTcpIsListedOverHttp() throws Exception {
        try (TestCluster cluster = TestCluster.start(1, "--protocols=todo", "--todo-listen-urls=tcp://127.0.0.1:0");
                Socket socket = new Socket("127.0.0.1", cluster.protocolPort(0, "todo"))) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write("add buy milk\n".getBytes(UTF_8));
            assertThat(new Scanner(socket.getInputStream(), UTF_8).nextLine()).startsWith("ok ");
            var list = cluster.endpoint(0).resolve("/todo").toURL().openStream();
            assertThat(list).asString(UTF_8).contains(" buy milk");
            var metrics = cluster.endpoint(0).resolve("/metrics").toURL().openStream();
            assertThat(metrics).asString(UTF_8).contains("althing_todo_requests_total 2");
        }
    }

    @Test
    void invariantsHoldAfterCrashesAndPartitions() {
        ModuleWorkload clients = (store, random) -> {
            String[] items = TodoStateMachine.list(store).split("\n");
            String item = items[random.nextInt(items.length)].split(" ")[0];
            if (items.length < 5 || store.leases().isEmpty()) {
                return TodoStateMachine.command("add an item");
            }
            String lease = Long.toHexString(store.leases().getFirst().id());
            return TodoStateMachine.command(random.nextBoolean() ? "done " + item : "take " + item + " " + lease);
        };
        for (long seed = 1; seed <= 6; seed++) {
            var result = Simulation.run(SimulationScript.draw(seed), TraceListener.NONE, clients);
            assertThat(result.failure()).as("seed %d", seed).isNull();
        }
    }
}
