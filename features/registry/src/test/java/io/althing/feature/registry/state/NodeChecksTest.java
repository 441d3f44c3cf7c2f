package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryFixture.put;
import static io.althing.feature.registry.state.RegistryFixture.putNode;
import static io.althing.feature.registry.state.RegistryFixture.report;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

/// All members stand still while they apply a change, and a node can have very many instances.
class NodeChecksTest {
    private static final CheckId CHECK = new CheckId("n1", "disk");
    private static final int INSTANCES = 200;

    /// The registry, with the number of values that it reads.
    private static final class CountingModule implements StateMachineModule {
        private final RegistryModule module = RegistryModule.MACHINE;
        int reads;

        @Override
        public int number() {
            return module.number();
        }

        @Override
        public String name() {
            return module.name();
        }

        @Override
        public ModuleResponse apply(Command.ModuleRequest moduleRequest, Workspace keys) {
            var counted = Proxy.newProxyInstance(
                    Workspace.class.getClassLoader(), new Class<?>[] {Workspace.class}, (_, method, arguments) -> {
                        reads += method.getName().equals("get") ? 1 : 0;
                        try {
                            return method.invoke(keys, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
            return module.apply(moduleRequest, (Workspace) counted);
        }
    }

    private final CountingModule module = new CountingModule();
    private final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(module));
    private long index;

    private void send(RegistryOperation operation) {
        var result = store.apply(
                        1, ++index, List.of(RegistryRequest.of(operation).command()))
                .getFirst();
        store.publish();
        assertThat(((CommandResult.ModuleResult) result).response()).isInstanceOf(RegistryResponse.Done.class);
    }

    private RegistryView view() {
        return new RegistryView(store.keys(RegistryModule.NUMBER));
    }

    @Test
    void aReportThatChangesOnlyTheOutputReadsNoInstance() {
        send(putNode("n1"));
        for (int i = 0; i < INSTANCES; i++) {
            send(put("web", new InstanceId("n1", "web-" + i), 0));
        }
        send(put(CHECK, "", Health.WARNING));
        assertThat(view().instances("web")).allMatch(each -> each.value().health() == Health.WARNING);
        long revision = view().revisionOfService("web");

        module.reads = 0;
        send(new RegistryOperation.ReportHealth(CHECK, Health.WARNING, "91 % full"));
        assertThat(module.reads).isLessThan(INSTANCES);
        assertThat(view().revisionOfService("web"))
                .as("its nodes' checks count")
                .isGreaterThan(revision);

        send(report(CHECK, Health.PASSING));
        assertThat(view().instances("web")).allMatch(each -> each.value().health() == Health.PASSING);
    }
}
