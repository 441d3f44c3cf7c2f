package io.althing.protocol.apollo.client;

import com.ctrip.framework.apollo.core.dto.ApolloConfig;
import com.ctrip.framework.apollo.core.dto.ApolloNotificationMessages;
import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.service.SentReleases;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.EffectiveConfig;
import io.althing.feature.config.state.PropertiesText;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.activity.NameKind;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.protocol.apollo.http.ApolloRequest;
import io.althing.protocol.apollo.http.ApolloResponse;
import io.althing.protocol.apollo.http.ApolloRoute;
import io.althing.protocol.apollo.http.Namespaces;
import io.althing.store.auth.Caller;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// The routes through which applications read their released configuration.
public record ConfigRoutes(
        ConfigAccess access, AccessKeys accessKeys, Namespaces namespaces, SentReleases sentReleases) {

    public List<ApolloRoute> all() {
        return List.of(
                accessKeys.route(
                        "/configs/{}/{}/{}",
                        request -> request.part(0),
                        (request, caller) -> read(request, caller, config -> config(request, config))),
                file("/configfiles/{}/{}/{}", ConfigRoutes::properties),
                file("/configfiles/json/{}/{}/{}", config -> ApolloResponse.json(Namespaces.items(config))),
                file("/configfiles/raw/{}/{}/{}", ConfigRoutes::text));
    }

    private ApolloRoute file(String path, Function<EffectiveConfig, ApolloResponse> response) {
        return accessKeys.route(path, request -> request.part(0), (request, caller) -> read(request, caller, response));
    }

    private CompletableFuture<ApolloResponse> read(
            ApolloRequest request, Caller caller, Function<EffectiveConfig, ApolloResponse> response) {
        String application = request.part(0);

        NamespaceId id = namespaces.id(request.environment(), application, request.part(1), request.part(2));
        var client = client(request);
        // A file can come from another cluster, or from the application that owns a public namespace.
        Set<NamespaceId> sources = ConcurrentHashMap.newKeySet();
        return access.readAsItems(
                        caller,
                        reader ->
                                target(access, caller, reader, Namespaces.application(access, reader, id), id, client),
                        knownRevision(request),
                        (target, config) -> {
                            sentReleases.add(target.client(), config);
                            sources.add(target.namespace());
                            config.sources().forEach(release -> sources.add(release.namespace()));
                            return response.apply(config);
                        })
                .whenComplete((_, _) -> (sources.isEmpty() ? Set.of(id) : sources)
                        .forEach(each -> request.activity().read(NameKind.CONFIG, each.path())));
    }

    /// Returns the namespace and the client with their names spelled as they are stored. Apollo
    /// treats the client's data centre as the name of a cluster, which it prefers to `default`.
    ///
    /// @param application the result of [Namespaces#application] for the id
    static ConfigAccess.Target target(
            ConfigAccess access,
            Caller caller,
            ConfigReader reader,
            String application,
            NamespaceId id,
            ConfigClient client) {
        var stored = Namespaces.stored(reader, application, id, client.zone());
        String zone = Namespaces.cluster(reader, stored, client.zone());
        if (stored.cluster().equals(NamespaceId.DEFAULT) && NamespaceId.isName(zone)) {
            var inZone = Namespaces.stored(reader, application, id.inCluster(zone), "");
            stored = access.mayRead(caller, ConfigPermission.RELEASES, inZone) ? inZone : stored;
        }
        return new ConfigAccess.Target(stored, new ConfigClient(client.id(), client.ip(), zone, client.labels()));
    }

    /// Describes the client by the parameters `ip`, `dataCenter` and `label` of its request.
    /// Without `ip`, the address of the connection is used.
    static ConfigClient client(ApolloRequest request) {
        String ip = request.parameter("ip");
        String address = ip.isEmpty() ? request.client().address() : ip;
        String label = request.parameter("label");
        return ConfigClient.checked(
                address,
                address,
                request.parameter("dataCenter"),
                label.isEmpty() ? Collections.emptySortedSet() : new TreeSet<>(List.of(label)));
    }

    /// Returns the newest revision that the client has learned from a notification, or 0 if it
    /// sends none.
    private static long knownRevision(ApolloRequest request) {
        ApolloNotificationMessages messages;
        try {
            messages = ApolloRequest.parse(request.parameter("messages"), ApolloNotificationMessages.class);
        } catch (RequestException e) {
            if (e.kind() != ErrorKind.INVALID_ARGUMENT) {
                throw e;
            }
            // Apollo ignores a hint that it cannot read, so that the client still gets its configuration.
            return 0;
        }
        return messages == null || messages.getDetails() == null
                ? 0
                : messages.getDetails().values().stream()
                        .mapToLong(Long::longValue)
                        .max()
                        .orElse(0);
    }

    private static ApolloResponse config(ApolloRequest request, EffectiveConfig config) {
        if (config.version().equals(request.parameter("releaseKey"))) {
            return ApolloResponse.NOT_MODIFIED;
        }
        String application = request.part(0);
        NamespaceId found = config.release().namespace();
        var response = new ApolloConfig(
                application,
                found.application().equalsIgnoreCase(application) ? found.cluster() : request.part(1),
                request.part(2),
                config.version());
        response.setConfigurations(Namespaces.items(config));
        return ApolloResponse.json(response);
    }

    private static ApolloResponse properties(EffectiveConfig config) {
        return ApolloResponse.text("text/plain", PropertiesText.text(Namespaces.items(config)));
    }

    private static ApolloResponse text(EffectiveConfig config) {
        var file = config.file();
        String type = switch (file.format()) {
            case YAML -> "application/yaml";
            case JSON -> "application/json";
            case XML -> "application/xml";
            case PROPERTIES, TOML, HTML, TEXT -> "text/plain";
        };
        return ApolloResponse.text(
                type, file.format() == FileFormat.PROPERTIES ? file.text() : Namespaces.content(config));
    }
}
