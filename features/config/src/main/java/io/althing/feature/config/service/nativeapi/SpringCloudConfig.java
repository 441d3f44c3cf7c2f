package io.althing.feature.config.service.nativeapi;

import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.state.EffectiveConfig;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.format.json.JsonTrees;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.ClientId;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.authentication.TokenCallers;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.endpoint.UrlEncoding;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.program.Steps;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Serves the HTTP API of a Spring Cloud Config server, `GET
/// /config/{applications}/{profiles}[/{label}]`. A profile is mapped to an environment, and the
/// label to a cluster. As in Spring Cloud Config, the application named `application` has the
/// values that all applications share.
public final class SpringCloudConfig {
    private static final String PATH = "/config";
    private static final String SHARED = "application";

    private static final String NO_FILES = "files are not served here: use `ctl config render`";

    @Limit(of = "namespaces in one request of Spring Cloud Config", per = Limit.Per.REQUEST)
    private static final int NAMESPACES_MAX = 50;

    private final ConfigAccess access;
    private final TokenCallers callers;

    /// A parsed request.
    ///
    /// @param names the names of the applications, in the order of the request
    private record Query(List<String> names, List<String> profiles, String label) {
        /// Parses the path of a request.
        ///
        /// @param path the part of the path after `/config/`, still URL-encoded
        static Query of(String path) {
            var parts = Stream.of(path.split("/", -1)).map(UrlEncoding::path).toList();
            if (parts.size() < 2 || parts.size() > 3) {
                throw new IllegalArgumentException("the path must be /config/{application}/{profile}[/{label}]");
            }
            if (parts.get(1).matches(".*\\.(ya?ml|properties|json)")) {
                throw new IllegalArgumentException(NO_FILES);
            }
            if (parts.size() == 3 && parts.get(2).contains(",")) {
                throw new IllegalArgumentException("several labels are not supported: name one cluster");
            }
            return new Query(
                    List.of(parts.get(0).split(",")),
                    List.of(parts.get(1).split(",")),
                    parts.size() < 3 || parts.get(2).isEmpty() ? NamespaceId.DEFAULT : parts.get(2));
        }

        /// Returns the namespaces that contribute values, the one with the highest priority first.
        List<NamespaceId> namespaces() {
            var environments = new ArrayList<>(profiles);
            Collections.reverse(environments);
            environments.removeIf(NamespaceId.DEFAULT::equals);
            environments.add(NamespaceId.DEFAULT);
            var applications = new ArrayList<>(names);
            Collections.reverse(applications);
            applications.add(SHARED);
            var all = new LinkedHashSet<NamespaceId>();
            for (String environment : environments) {
                for (String application : applications) {
                    all.add(NamespaceId.checked(NamespaceId.DEFAULT, application, environment, label, SHARED));
                }
            }
            if (all.size() > NAMESPACES_MAX) {
                throw new IllegalArgumentException("the request names too many applications and profiles");
            }
            return List.copyOf(all);
        }
    }

    public SpringCloudConfig(ProtocolContext context, ConfigAccess access) {
        this.access = access;
        this.callers = new TokenCallers(context.member(), context.authentication("spring"));
    }

    public HttpRoute route() {
        return callers.route("GET", PATH, RouteAccess.USER, SpringCloudConfig::token, this::handle);
    }

    private void handle(HttpExchange exchange, Caller caller) {
        var request = exchange.request();
        Query query;
        List<NamespaceId> namespaces;
        try {
            var uri = new QueryStringDecoder(request.uri());
            if (UrlEncoding.parameters(uri.rawQuery()).containsKey("useDefaultLabel")) {
                throw new IllegalArgumentException(NO_FILES);
            }
            String path = uri.rawPath();
            query = Query.of(path.substring(Math.min(path.length(), PATH.length() + 1)));
            namespaces = query.namespaces();

        } catch (IllegalArgumentException e) {
            exchange.respond(400, e.getMessage() + "\n");
            return;
        }
        var client = new ConfigClient("", exchange.client().address(), "", Collections.emptySortedSet());
        if (!request.headers().contains(ClientId.APPLICATION_HEADER)) {
            // The last name has the highest priority, so it is the client's own.
            exchange.activity().application(query.names.isEmpty() ? null : query.names.getLast());
        }
        Background.logFailure(read(caller, namespaces, client, exchange.activity())
                .thenApply(sources -> JsonTrees.write(json(query, sources)))
                .whenComplete((body, failure) -> {
                    if (failure == null) {
                        exchange.respondJson(200, body);
                    } else {
                        fail(exchange, RequestErrors.of(failure));
                    }
                }));
    }

    /// Returns the credentials of a request. Spring's clients send either a password with each
    /// request, or a token in one of two headers.
    private static String token(HttpHeaders headers) {
        String token = TokenCallers.token(headers);
        return token.isEmpty() ? headers.get("x-config-token", "") : token;
    }

    private CompletableFuture<List<EffectiveConfig>> read(
            Caller caller, List<NamespaceId> namespaces, ConfigClient client, RequestActivity activity) {
        // Several namespaces can inherit from the same one, which still counts as one read.
        Set<String> used = ConcurrentHashMap.newKeySet();
        var reads = namespaces.stream()
                .map(id -> access.read(caller, id, client, 0)
                        .whenComplete((config, failure) -> {
                            if (failure == null) {
                                used.add(id.path());
                                used.addAll(config.sourcePaths());
                            } else if (RequestErrors.of(failure).kind() == ErrorKind.NOT_FOUND) {
                                used.add(id.path());
                            }
                        })
                        .thenApply(Optional::of)
                        .exceptionally(failure -> absent(id, RequestErrors.of(failure))))
                .toList();
        return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
                .thenRun(() -> used.forEach(path -> activity.read(NameKind.CONFIG, path)))
                .thenApply(_ ->
                        reads.stream().flatMap(each -> each.join().stream()).toList());
    }

    /// Treats a failed read as a missing file if the namespace does not exist, or if it is the
    /// shared one and the caller may not read it. Throws all other errors.
    private static Optional<EffectiveConfig> absent(NamespaceId id, RequestException error) {
        var code = error.kind();
        boolean isShared = id.application().equals(SHARED) && code == ErrorKind.PERMISSION_DENIED;
        if (code != ErrorKind.NOT_FOUND && !isShared) {
            throw error;
        }
        return Optional.empty();
    }

    private static ObjectNode json(Query query, List<EffectiveConfig> configs) {
        var environment = JsonTrees.object().put("name", String.join(",", query.names));
        environment.set("profiles", JsonTrees.array(query.profiles));
        environment.put("label", query.label);
        environment.put(
                "version",
                String.valueOf(configs.stream()
                        .mapToLong(EffectiveConfig::revision)
                        .max()
                        .orElse(0)));
        environment.set("state", NullNode.instance);
        var sources = JsonTrees.array();
        var steps = new Steps("the list of files");
        for (EffectiveConfig config : configs) {
            var values = JsonTrees.object();
            FlatValues.of(config.file(), steps).forEach(values::put);
            if (JsonTrees.names(values).stream().anyMatch(key -> key.startsWith("spring.config.activate."))) {
                throw new IllegalArgumentException(config.release().namespace().path()
                        + " has spring.config.activate: give the values of each profile an environment of its own");
            }
            var source = JsonTrees.object()
                    .put("name", "althing:" + config.release().namespace().path());
            source.set("source", values);
            sources.add(source);
        }
        environment.set("propertySources", sources);
        return environment;
    }

    private static void fail(HttpExchange exchange, RequestException error) {
        exchange.respond(error.kind().httpStatus(), error.getMessage() + "\n");
    }
}
