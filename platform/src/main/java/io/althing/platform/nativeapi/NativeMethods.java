package io.althing.platform.nativeapi;

import com.google.protobuf.Descriptors;
import io.althing.api.v1.MembersGrpc;
import io.althing.api.v1.MethodPolicy;
import io.althing.api.v1.Options;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.grpc.GrpcMethodPolicy;
import io.althing.platform.grpc.JsonRoute;
import io.althing.platform.permission.RouteAccess;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// The methods of the native services, with the policies and JSON routes that their `.proto` files
/// declare.
final class NativeMethods implements GrpcMethodPolicy {
    static final String ROOT_PATH = "/althing/v1/";
    private static final String READINESS = MembersGrpc.getReadinessMethod().getFullMethodName();

    private final List<FeatureUse> features;
    private final Map<String, MethodPolicy> policies = new HashMap<>();
    private final Map<String, RouteAccess> access = new HashMap<>();
    private final SortedMap<String, Descriptors.MethodDescriptor> byPath = new TreeMap<>();
    private final Map<String, JsonRoute> routes = new TreeMap<>();

    /// Reads the policies and routes of all methods of the services.
    ///
    /// @throws IllegalArgumentException if a method declares no permission, or two methods have the
    ///     same path
    NativeMethods(List<ServerServiceDefinition> services, List<FeatureUse> features) {
        this.features = features;
        services.forEach(service -> service.getServiceDescriptor().getMethods().forEach(this::add));
    }

    private void add(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        if (!(method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier generated)) {
            throw new IllegalArgumentException("the method " + name + " is not generated from a .proto file");
        }
        Descriptors.MethodDescriptor schema = generated.getMethodDescriptor();
        MethodPolicy policy = schema.getOptions().getExtension(Options.method);
        if (!declaresPermission(policy)) {
            throw new IllegalArgumentException("the method " + name + " declares no permission: in "
                    + schema.getFile().getName() + ", import althing/v1/options.proto and give it an option such as"
                    + " (althing.v1.method) = {access: READ, keys: \"PREFIX/NAME\"}");
        }
        String usual = kebabCase(schema.getService().getName()) + "/" + kebabCase(schema.getName());
        String path = ROOT_PATH + (policy.getPath().isEmpty() ? usual : policy.getPath());
        Descriptors.MethodDescriptor other = byPath.put(path, schema);
        if (other != null) {
            throw new IllegalArgumentException("the methods " + other.getFullName() + " and " + schema.getFullName()
                    + " have the same path " + path + ": give one of them a `path` in its option althing.v1.method");
        }
        policies.put(name, policy);
        access.put(name, policy.getAccess() == MethodPolicy.Access.ROOT ? RouteAccess.ROOT : RouteAccess.USER);
        routes.put(
                path,
                new JsonRoute(
                        path,
                        JsonRoute.method(name, method.getType()),
                        schema.getInputType(),
                        schema.getOutputType(),
                        true));
    }

    private static boolean declaresPermission(MethodPolicy policy) {
        return switch (policy.getAccess()) {
            case USER, ROOT -> true;
            case READ, WRITE, READ_WRITE -> !policy.getKeys().isEmpty();
            case UNDECLARED, UNRECOGNIZED -> false;
        };
    }

    private static String kebabCase(String name) {
        return name.replaceAll("(?<=.)(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
    }

    /// Returns the policy that a method declares.
    ///
    /// @param method the full gRPC name: `package.Service/Method`
    MethodPolicy policy(String method) {
        return Objects.requireNonNull(policies.get(method), method);
    }

    /// Returns the methods by the paths of their JSON routes.
    SortedMap<String, Descriptors.MethodDescriptor> byPath() {
        return byPath;
    }

    List<JsonRoute> routes() {
        return List.copyOf(routes.values());
    }

    @Override
    public Map<String, RouteAccess> access() {
        return access;
    }

    @Override
    public boolean isAudited(String method) {
        return policy(method).getAudited();
    }

    @Override
    public boolean isAllowedBeforeModules(String method) {
        return policy(method).getBeforeModules();
    }

    /// A standby without a copy serves nothing else, and must be able to say why it has none. A
    /// member that is not ready must be able to say so.
    @Override
    public boolean isAllowedBeforeCatchUp(String method) {
        return method.equals(StandbysService.STATUS) || method.equals(READINESS);
    }

    @Override
    public boolean isAllowedOnLearner(String method) {
        return method.equals(READINESS);
    }

    @Override
    public boolean isAllowedWhileBlocked(String method) {
        return method.equals(MembersGrpc.getSkipCommandMethod().getFullMethodName());
    }

    /// Asks all features, because one step can have keys, messages and sagas.
    @Override
    public void describe(String method, Object request, RequestActivity activity) {
        features.forEach(feature -> feature.describe(method, request, activity));
    }

    @Override
    public boolean isRenewal(String method) {
        return policy(method).getRenewal();
    }

    @Override
    public boolean isBlocking(String method) {
        return policy(method).getBlocking();
    }
}
