package io.althing.compatibility.seata;

import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Uses `io.seata:seata-all` 1.5 with `registry.type=nacos`, in a process of its own. The newer client has
/// classes of the same names for compatibility, so this calls them by reflection.
public final class OldClientProgram {
    private OldClientProgram() {}

    private static Object call(Object target, String name, Object... arguments) throws Exception {
        Class<?> type = target instanceof String named ? Class.forName("io.seata." + named) : target.getClass();
        for (var method : type.getMethods()) {
            if (method.getName().equals(name) && method.getParameterCount() == arguments.length) {
                return method.invoke(target, arguments);
            }
        }
        throw new NoSuchMethodException(name);
    }

    /// Prints the outcome of a transaction with a branch of 20,000 rows.
    public static void main(String[] arguments) {
        try {
            call("tm.TMClient", "init", "shop", "bank");
            call("rm.RMClient", "init", "shop", "bank");
            // The client of Nacos gives a connection three seconds, and then tries again in the background.
            Object registry = call("discovery.registry.RegistryFactory", "getInstance");
            Polling.await("a coordinator is found", Duration.ofSeconds(90), () -> {
                try {
                    return call(registry, "lookup", "bank") instanceof List<?> found && !found.isEmpty();
                } catch (Exception _) {
                    return false;
                }
            });
            Object transaction = call("tm.api.GlobalTransactionContext", "createNew");
            call(transaction, "begin", 600_000, "import");
            Object xid = call(transaction, "getXid");
            Object resources = call("rm.DefaultResourceManager", "get");
            Object at = call("core.model.BranchType", "valueOf", "AT");
            String database = "jdbc:mysql://orders.cluster-0123456789ab.eu-central-1.db.example.com:3306/orders";
            String rows = IntStream.range(0, 20_000)
                    .mapToObj(i -> Long.toString(1_800_000_000_000_000_000L + i))
                    .collect(Collectors.joining(",", "order_items:", ""));
            call(resources, "branchRegister", at, database, null, xid, null, rows);
            call(transaction, "commit");
            System.out.println("outcome: " + call(transaction, "getLocalStatus"));
        } catch (Exception | AssertionError e) {
            e.printStackTrace(System.out);
        }
        // The threads of the client would keep the process alive.
        Runtime.getRuntime().halt(0);
    }
}
