package io.althing.platform.feature;

import io.althing.platform.grpc.JsonRoute;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// A gRPC service of the native API, and how its methods are served. Immutable.
///
/// The methods of this record take the names of the `.proto` file, such as `ForceRelease`, and throw
/// [IllegalArgumentException] for a name that the service does not have.
///
/// @param routes the methods that are served as JSON too
/// @param audited full names of the methods that get the caller's address, as the audit log needs it
/// @param blocking full names of the methods that wait on purpose, and are never slow requests
public record NativeService(
        ServerServiceDefinition definition, List<JsonRoute> routes, List<String> audited, List<String> blocking) {
    private static final String PATH = "/althing/v1/";

    public NativeService {
        routes = List.copyOf(routes);
        audited = List.copyOf(audited);
        blocking = List.copyOf(blocking);
    }

    /// Returns a service that is served over gRPC only.
    public static NativeService of(BindableService service) {
        return new NativeService(service.bindService(), List.of(), List.of(), List.of());
    }

    /// Serves methods as JSON at the paths that their names give: `Configs.StartCanary` is at
    /// `/althing/v1/configs/start-canary`.
    public NativeService withJson(String... methods) {
        NativeService service = this;
        for (String method : methods) {
            String name = definition.getServiceDescriptor().getName();
            String path = name.substring(name.lastIndexOf('.') + 1) + "/" + method.replaceAll("(?<=.)(?=[A-Z])", "-");
            service = service.withJsonAt(path.toLowerCase(Locale.ROOT), method);
        }
        return service;
    }

    /// Serves all methods that have one response as JSON, like [#withJson].
    public NativeService withJsonForAll() {
        return withJson(methods()
                .filter(method -> method.getType().serverSendsOneMessage())
                .map(MethodDescriptor::getBareMethodName)
                .toArray(String[]::new));
    }

    /// Serves a method as JSON.
    ///
    /// @param path below `/althing/v1/`
    public NativeService withJsonAt(String path, String method) {
        MethodDescriptor<?, ?> found = find(method);
        if (!(found.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier generated)) {
            throw new IllegalArgumentException(found.getFullMethodName() + " is not generated from a .proto file");
        }
        var schema = generated.getMethodDescriptor();
        JsonRoute route = JsonRoute.of(
                PATH + path,
                definition.getServiceDescriptor().getName(),
                method,
                found.getType(),
                schema.getInputType(),
                schema.getOutputType());
        return new NativeService(
                definition, Stream.concat(routes.stream(), Stream.of(route)).toList(), audited, blocking);
    }

    public NativeService withAudited(String... methods) {
        return new NativeService(definition, routes, plus(audited, methods), blocking);
    }

    public NativeService withAllAudited() {
        return withAudited(methods().map(MethodDescriptor::getBareMethodName).toArray(String[]::new));
    }

    public NativeService withBlocking(String... methods) {
        return new NativeService(definition, routes, audited, plus(blocking, methods));
    }

    private List<String> plus(List<String> fullNames, String... methods) {
        return Stream.concat(
                        fullNames.stream(),
                        Stream.of(methods).map(method -> find(method).getFullMethodName()))
                .toList();
    }

    private Stream<MethodDescriptor<?, ?>> methods() {
        return definition.getServiceDescriptor().getMethods().stream();
    }

    private MethodDescriptor<?, ?> find(String method) {
        return methods()
                .filter(each -> method.equals(each.getBareMethodName()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        definition.getServiceDescriptor().getName() + " has no method " + method));
    }
}
