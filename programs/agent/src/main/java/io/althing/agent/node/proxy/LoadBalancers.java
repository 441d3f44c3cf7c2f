package io.althing.agent.node.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.NodeBalancers;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// Chooses the Services of the type `LoadBalancer` whose ports a node opens at its own address.
///
/// The permission is a flag of the agent, so that no right in the cluster can open a port of the machine.
///
/// @param allowed the words of `--load-balancer-ports`: `NAMESPACE:PORT` for one namespace, or `PORT`
///     for all namespaces that belong to no team
public record LoadBalancers(Set<String> allowed, Predicate<String> belongsToTeam) {
    public static final LoadBalancers NONE = new LoadBalancers(Set.of(), _ -> true);

    /// Returns the Services by their ports. If two Services want the same port, the older one gets it.
    ///
    /// @param refusals receives each other Service of this type, with the reason
    Map<Integer, ObjectNode> choose(Collection<ObjectNode> services, BiConsumer<ObjectNode, String> refusals) {
        Map<Integer, ObjectNode> chosen = new HashMap<>();
        services.stream()
                .filter(NodeBalancers::isWanted)
                .sorted(Comparator.comparingLong(Metadata::creationMillis).thenComparing(Metadata::uid))
                .forEach(service -> ObjectJson.stream(service.at("/spec/ports"))
                        .flatMap(port -> obstacle(Metadata.namespace(service), port, chosen.keySet()).stream())
                        .findFirst()
                        .ifPresentOrElse(
                                why -> refusals.accept(service, why),
                                () -> service.at("/spec/ports")
                                        .forEach(port ->
                                                chosen.put(port.path("port").asInt(), service))));
        return chosen;
    }

    private Optional<String> obstacle(String namespace, JsonNode port, Set<Integer> taken) {
        int number = port.path("port").asInt();
        if (!port.path("protocol").asText("TCP").equals("TCP")) {
            return Optional.of("the node forwards only TCP. Remove the port " + number);
        } else if (!allowed.contains(namespace + ":" + number)
                && (!allowed.contains(Integer.toString(number)) || belongsToTeam.test(namespace))) {
            return Optional.of(
                    "the port " + number + " is not allowed. Use the Service's node ports, or ask the operator to add "
                            + namespace + ":" + number + " to the agent's --load-balancer-ports");
        }
        return taken.contains(number)
                ? Optional.of("an older Service has the port " + number + ". Choose another port")
                : Optional.empty();
    }
}
