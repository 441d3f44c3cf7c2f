package io.althing.stacks.plugin;

import static io.althing.stacks.plugin.ManagedKind.text;

import io.althing.client.Althing;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.ServiceInstance;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The resource type `althing_service_instance`, which manages a service instance that stays
/// registered without heartbeats.
final class InstanceKind implements ManagedKind {
    private static final int MAX_PORT = 65_535;

    @Override
    public List<ResourceArgument> arguments() {
        return List.of(
                ResourceArgument.identity("service", "The name of the service."),
                ResourceArgument.identity("name", "The id of the instance in its service."),
                ResourceArgument.required("host", Type.STRING, "The address or host name."),
                ResourceArgument.required("port", Type.NUMBER, "The port; 0 for none."),
                ResourceArgument.optional("weight", Value.of(1), "The share of the calls, from 0 to 65535."),
                ResourceArgument.optional("tags", Value.set(Type.STRING, List.of()), "The tags."),
                ResourceArgument.optional(
                        "labels", Value.map(Type.STRING, Map.of()), "The labels, such as zone and version."));
    }

    @Override
    public List<String> identity() {
        return List.of("service", "name");
    }

    @Override
    public void validate(Value wanted) {
        options(wanted);
        if (wanted.get("port").asInt() < 0 || wanted.get("port").asInt() > MAX_PORT) {
            throw new IllegalArgumentException("a port is from 0 to " + MAX_PORT);
        }
    }

    @Override
    public Optional<Value> read(Althing althing, Value known) {
        return find(althing, known).map(instance -> {
            Map<String, Value> labels = new HashMap<>();
            instance.labels().forEach((name, value) -> labels.put(name, Value.of(value)));
            return known.with("host", Value.of(instance.host()))
                    .with("port", Value.of(instance.port()))
                    .with("weight", Value.of(instance.weight()))
                    .with(
                            "tags",
                            Value.set(
                                    Type.STRING, Value.strings(instance.tags()).elements()))
                    .with("labels", Value.map(Type.STRING, labels));
        });
    }

    @Override
    public Value create(Althing althing, Value wanted) {
        althing.serviceAdmin().register(options(wanted)).await();
        return wanted;
    }

    @Override
    public void update(Althing althing, Value current, Value wanted) {
        // Keep the instance's current node, which an imported instance may have.
        althing.serviceAdmin()
                .register(options(wanted)
                        .node(find(althing, current).map(ServiceInstance::node).orElse("")))
                .await();
    }

    @Override
    public void delete(Althing althing, Value current) {
        find(althing, current)
                .ifPresent(
                        instance -> althing.serviceAdmin().deregister(instance).await());
    }

    private static Optional<ServiceInstance> find(Althing althing, Value known) {
        return althing.serviceAdmin().report(text(known, "service")).await().instances().stream()
                .filter(instance -> instance.id().equals(text(known, "name")))
                .findFirst();
    }

    private static InstanceOptions options(Value wanted) {
        InstanceOptions options = InstanceOptions.of(
                        text(wanted, "service"),
                        text(wanted, "host"),
                        wanted.get("port").asInt())
                .id(text(wanted, "name"))
                .weight(wanted.get("weight").asInt())
                .tags(ManagedKind.texts(wanted, "tags"));
        for (var label : wanted.get("labels").entries().entrySet()) {
            options = options.label(label.getKey(), label.getValue().asString());
        }
        return options;
    }
}
