package io.althing.protocol.consul.registry;

import io.althing.feature.registry.state.InstanceChange;
import io.althing.feature.registry.state.RegistryView;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ReadPermissions;
import io.althing.store.data.KeyRange;
import io.althing.store.module.AsciiCase;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// The part of the registry that the result of a blocking query depends on.
///
/// @param range returns the keys to watch. One of them changes whenever that part changes
/// @param revision returns the revision at which that part last changed
/// @param showsRevision see [io.althing.protocol.consul.http.BlockingQuery#showsRevision()]
public record Scope(
        Function<RegistryView, KeyRange> range,
        ToLongFunction<RegistryView> revision,
        Predicate<ReadPermissions> showsRevision) {

    private Scope(Function<RegistryView, KeyRange> range, ToLongFunction<RegistryView> revision) {
        this(range, revision, permissions -> permissions.seesRevisionOf("service/", "node/"));
    }

    public static final Scope NODES = new Scope(_ -> RegistryView.changesOfNodes(), RegistryView::revisionOfNodes);
    public static final Scope SERVICES =
            new Scope(_ -> RegistryView.changesOfServices(), RegistryView::revisionOfServices);

    /// The scope of all checks, and of all instances, because their states appear as checks. The
    /// watched range also covers the tables between those two.
    public static final Scope CHECKS = new Scope(
            _ -> new KeyRange(
                    InstanceChange.range().from(),
                    RegistryView.changesOfChecks().to()),
            view -> Math.max(view.revisionOfChecks(), revisionOfInstances(view)));

    /// The scope of the instances of all services.
    public static final Scope INSTANCES = new Scope(_ -> InstanceChange.range(), Scope::revisionOfInstances);

    /// Returns the scope of the services with this name, ignoring case. A service that the caller
    /// may not read counts as missing.
    public static Scope service(ApiCall call, String name) {
        return new Scope(
                view -> changesOf(view.spellingsOfService(name)),
                view -> view.spellingsOfService(name).stream()
                        .filter(spelling -> call.permissions().allows(RegistryView.serviceName(spelling)))
                        .mapToLong(view::revisionOfService)
                        .max()
                        .orElseGet(view::revisionOfServices));
    }

    /// Returns the keys to watch for the spellings of a service. In the rare case of several
    /// spellings, the range also covers the services that sort between them.
    private static KeyRange changesOf(List<String> spellings) {
        return spellings.isEmpty()
                ? RegistryView.changesOfServices()
                : new KeyRange(
                        RegistryView.changesOfService(spellings.getFirst()).from(),
                        RegistryView.changesOfService(spellings.getLast()).to());
    }

    /// Returns the scope of the node with this name, ignoring case.
    public static Scope node(String name) {
        return new Scope(
                view -> {
                    String node = view.spellingOfNode(name);
                    return view.node(node) == null ? RegistryView.changesOfNodes() : RegistryView.changesOfNode(node);
                },
                view -> view.revisionOfNode(view.spellingOfNode(name)),
                // A user who may write the node in any spelling may also write it in lower case.
                permissions -> permissions.seesRevisionOf("service/", "node/")
                        && permissions.allows(RegistryView.nodeName(AsciiCase.lower(name))));
    }

    private static long revisionOfInstances(RegistryView view) {
        long last = view.revisionOfServices();
        for (String service : view.serviceNames("").toList()) {
            last = Math.max(last, view.revisionOfService(service));
        }
        return last;
    }
}
