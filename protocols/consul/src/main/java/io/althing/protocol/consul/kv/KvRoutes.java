package io.althing.protocol.consul.kv;

import io.althing.protocol.consul.http.ApiRoute;
import java.util.List;

/// The routes for keys and for transactions.
public final class KvRoutes {
    /// The error for Consul's snapshot API. It is not supported, because a restore would also have
    /// to replace the data of all other protocols.
    private static final String SNAPSHOTS =
            "snapshots of Consul are not supported: back the whole cluster up, see `althing ctl backup`";

    private KvRoutes() {}

    public static List<ApiRoute> all() {
        return List.of(
                ApiRoute.filtered("/v1/kv/{*}", KvReads::get),
                ApiRoute.put("/v1/kv/{*}", KvWrites::put),
                ApiRoute.delete("/v1/kv/{*}", KvWrites::delete),
                ApiRoute.put("/v1/txn", TransactionCall::execute),
                ApiRoute.refused("GET", "/v1/snapshot", SNAPSHOTS),
                ApiRoute.refused("PUT", "/v1/snapshot", SNAPSHOTS));
    }
}
