package io.althing.compatibility.seata;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.apache.seata.core.model.GlobalStatus;
import org.apache.seata.saga.engine.StateMachineEngine;
import org.apache.seata.saga.engine.config.DbStateMachineConfig;
import org.apache.seata.saga.engine.impl.ProcessCtrlStateMachineEngine;
import org.apache.seata.saga.rm.StateMachineEngineHolder;
import org.apache.seata.tm.api.GlobalTransactionContext;
import org.springframework.context.support.GenericApplicationContext;

/// Runs sagas with Seata's state machine engine, which keeps their steps in a database.
public final class SagaProgram extends ClientProgram {
    private static final List<String> TABLES = List.of("""
            CREATE TABLE seata_state_machine_def (id TEXT, tenant_id TEXT, app_name TEXT, name TEXT, status TEXT,
            gmt_create TIMESTAMP, ver TEXT, type TEXT, content TEXT, recover_strategy TEXT, comment_ TEXT)
            """, """
            CREATE TABLE seata_state_machine_inst (id TEXT, machine_id TEXT, tenant_id TEXT, parent_id TEXT,
            business_key TEXT, start_params TEXT, end_params TEXT, status TEXT, compensation_status TEXT, excep BYTEA,
            is_running BOOLEAN, gmt_started TIMESTAMP, gmt_updated TIMESTAMP, gmt_end TIMESTAMP DEFAULT now())
            """, """
            CREATE TABLE seata_state_inst (id TEXT, machine_inst_id TEXT, name TEXT, type TEXT, service_name TEXT,
            service_method TEXT, service_type TEXT, business_key TEXT, state_id_compensated_for TEXT,
            state_id_retried_for TEXT, is_for_update BOOLEAN, input_params TEXT, output_params TEXT, status TEXT,
            excep BYTEA, gmt_started TIMESTAMP, gmt_updated TIMESTAMP, gmt_end TIMESTAMP DEFAULT now())
            """);

    /// Takes the name of the machine, and what happens after an exception of the second step.
    private static final String MACHINE = """
            {"Name": "%s", "Version": "1", "StartState": "Withdraw", "States": {
              "Withdraw": {"Type": "ServiceTask", "ServiceName": "steps", "ServiceMethod": "withdraw",
                "CompensateState": "Refund", "Next": "Deposit"},
              "Deposit": {"Type": "ServiceTask", "ServiceName": "steps", "ServiceMethod": "deposit",
                "CompensateState": "Revoke", "Catch": [%s], "Next": "Done"},
              "Refund": {"Type": "ServiceTask", "ServiceName": "steps", "ServiceMethod": "refund"},
              "Revoke": {"Type": "ServiceTask", "ServiceName": "steps", "ServiceMethod": "revoke"},
              "Undo": {"Type": "CompensationTrigger", "Next": "Failed"},
              "Done": {"Type": "Succeed"},
              "Failed": {"Type": "Fail", "ErrorCode": "CLOSED", "Message": "the transfer was undone"}}}
            """;

    private static final String UNDO = "{\"Exceptions\": [\"java.lang.Throwable\"], \"Next\": \"Undo\"}";

    private final Steps steps = new Steps();

    /// The service that the engine calls.
    public static final class Steps {
        final Queue<String> calls = new ConcurrentLinkedQueue<>();

        /// Each entry makes one call fail.
        final Queue<String> failures = new ConcurrentLinkedQueue<>();

        public void withdraw() {
            call("withdraw");
        }

        public void deposit() {
            call("deposit");
        }

        public void revoke() {
            call("revoke");
        }

        public void refund() {
            call("refund");
        }

        private void call(String name) {
            calls.add(name);
            if (failures.remove(name)) {
                throw new IllegalStateException("the bank is closed");
            }
        }
    }

    @Override
    void run(List<String> urls, Runnable event) throws Exception {
        var bank = Bank.at(urls.getFirst(), 0);
        for (String table : TABLES) {
            bank.execute(table);
        }
        var config = config(bank);
        var engine = new ProcessCtrlStateMachineEngine();
        engine.setStateMachineConfig(config);
        StateMachineEngineHolder.setStateMachineEngine(engine);

        check(run(engine, "retried", GlobalStatus.Committed), "withdraw deposit");
        check(run(engine, "undone", GlobalStatus.Rollbacked, "deposit"), "withdraw deposit revoke refund");
        check(run(engine, "retried", GlobalStatus.Committed, "deposit", "deposit"), "withdraw deposit deposit deposit");
        config.setSagaBranchRegisterEnable(true);
        check(
                run(engine, "undone", GlobalStatus.Rollbacked, "deposit", "refund"),
                "withdraw deposit revoke refund refund");
    }

    private DbStateMachineConfig config(Bank bank) throws Exception {
        var beans = new GenericApplicationContext();
        beans.registerBean("steps", Steps.class, () -> steps);
        beans.refresh();
        var config = new DbStateMachineConfig();
        config.setApplicationContext(beans);
        config.setDataSource(bank.plain);
        config.setApplicationId("shop");
        config.setTxServiceGroup("bank");
        config.setSagaJsonParser("jackson");
        config.afterPropertiesSet();
        var machines = Stream.of(MACHINE.formatted("retried", ""), MACHINE.formatted("undone", UNDO))
                .map(json -> new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8)))
                .toArray(InputStream[]::new);
        config.getStateMachineRepository().registerByResources(machines, config.getDefaultTenantId());
        return config;
    }

    /// Starts a saga, waits until the cluster lists it with a status, and returns its calls.
    private String run(StateMachineEngine engine, String machine, GlobalStatus end, String... failures)
            throws Exception {
        steps.calls.clear();
        steps.failures.addAll(List.of(failures));
        String xid = engine.start(machine, null, new HashMap<>()).getId();
        await(end, GlobalTransactionContext.reload(xid)::getStatus);
        return String.join(" ", steps.calls);
    }
}
