package io.althing.protocol.consul.query;

import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.consul.state.PreparedQuery;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.DatacentersView;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.protocol.consul.kv.ConsulCommands;
import io.althing.store.StoreView;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Executes prepared queries. If this data centre has no matching instances, it fails over to the
/// copies of other data centres, in the order that the query specifies.
public final class PreparedSearch {
    private PreparedSearch() {}

    /// The result of a prepared query.
    ///
    /// @param registry the registry that was searched last, which is where the instances were found
    /// @param failovers the number of other data centres that were searched
    /// @param instances the matching instances; empty if no data centre has any
    public record Result(RegistryLocation registry, int failovers, List<Registered<ServiceInstance>> instances) {}

    /// Finds a query by its id or name, and fills in its template. Returns null if there is none.
    ///
    /// @param isVisible tests whether the caller may find a query by its name
    public static @Nullable PreparedQuery find(StoreView store, String idOrName, Predicate<PreparedQuery> isVisible) {
        var view = new ConsulView(store.keys(ConsulModule.NUMBER));
        var id = ConsulCommands.id(idOrName);
        var query = id == null ? null : view.query(id);
        if (query == null) {
            query = view.queryFor(idOrName, isVisible);
        }
        return query == null
                ? null
                : QueryTemplate.render(
                        query.value(), id == null ? idOrName : query.value().name());
    }

    /// Returns the names under which the service of a query is registered, because the query ignores
    /// their case. If it is not registered, the result is the query's own spelling.
    public static List<String> servicesOf(StoreView store, PreparedQuery query) {
        String service = query.target().service();
        List<String> spellings = RegistryLocation.LOCAL.view(store).spellingsOfService(service);
        return spellings.isEmpty() ? List.of(service) : spellings;
    }

    /// Executes a query.
    ///
    /// @param query a query returned by [#find]
    /// @param near the node whose instances come first, or an empty string for none
    /// @param isReadable tests whether the caller may see the service with this exact name
    public static Result execute(StoreView store, PreparedQuery query, String near, Predicate<String> isReadable) {
        var registry = RegistryLocation.LOCAL;
        var instances = new InstanceSearch(registry.view(store), query.target(), isReadable).find(near);
        int failovers = 0;
        var others = otherDatacenters(query.target(), store).iterator();
        while (instances.isEmpty() && others.hasNext()) {
            failovers++;
            registry = RegistryLocation.copyOf(others.next());
            instances = new InstanceSearch(registry.view(store), query.target(), isReadable).find(near);
        }
        return new Result(registry, failovers, instances);
    }

    /// Returns the data centres to fail over to: first the nearest ones, as many as the query
    /// allows, and then those that it names.
    private static Set<String> otherDatacenters(PreparedQuery.Target target, StoreView store) {
        List<String> known = new DatacentersView(store)
                .nearestFirst().stream().map(Datacenter::name).toList();
        Set<String> order = new LinkedHashSet<>(known.subList(0, Math.min(known.size(), target.nearestDatacenters())));
        target.datacenters().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .filter(known::contains)
                .forEach(order::add);
        return order;
    }
}
