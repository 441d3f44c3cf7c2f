package io.althing.protocol.apollo.openapi;

import com.ctrip.framework.apollo.core.ConfigConsts;
import com.ctrip.framework.apollo.core.enums.ConfigFileFormat;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.platform.error.ErrorKind;
import io.althing.protocol.apollo.http.ApolloRequest;
import io.althing.protocol.apollo.http.ApolloResponse;
import io.althing.protocol.apollo.http.ApolloRoute;
import io.althing.protocol.apollo.http.Namespaces;
import io.althing.protocol.apollo.openapi.DraftEditor.Edited;
import io.althing.protocol.apollo.openapi.OpenApi.Call;
import io.althing.store.auth.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Lists and creates namespaces.
record NamespaceRoutes(OpenApi api) {
    /// The body of a request that creates a namespace.
    private record Body(
            @Nullable String name,
            @Nullable String format,
            boolean isPublic,
            @Nullable String comment) {}

    private record Created(String appId, String name, String format, boolean isPublic, String comment) {}

    /// The response to a query for a namespace's edit lock. It always reports "not locked", because
    /// concurrent edits are not lost here and need no lock.
    private record Lock(String namespaceName, boolean isLocked) {}

    List<ApolloRoute> all() {
        return List.of(
                api.route("GET", "/envs/{}/apps/{}/clusters/{}/namespaces", this::list),
                api.ofNamespace("GET", "", this::get),
                api.ofNamespace("GET", "/lock", this::lock),
                api.route("POST", "/apps/{}/appnamespaces", this::create));
    }

    private CompletableFuture<ApolloResponse> list(ApolloRequest request, Caller caller) {
        var given = api.namespaces()
                .id(request.part(0), request.part(1), request.part(2), ConfigConsts.NAMESPACE_APPLICATION);
        return api.access().list(caller, reader -> {
            var stored = api.stored(reader, given);
            var names = List.of(stored.organisation(), stored.application(), stored.environment(), stored.cluster());
            var all = new ArrayList<NamespaceJson>();
            for (NamespaceId id : reader.namespaces(names)) {
                var edited = Edited.of(reader, id);
                if (edited.exists() && api.access().mayRead(caller, ConfigPermission.DRAFT, id)) {
                    all.add(NamespaceJson.of(id, edited.file(), reader.settings(id)));
                }
            }
            return ApolloResponse.json(all);
        });
    }

    private CompletableFuture<ApolloResponse> get(Call call) {
        return api.access().query(call.caller(), ConfigPermission.DRAFT, call.id(), reader -> {
            var edited = Edited.of(reader, call.id());
            if (!edited.exists()) {
                throw ErrorKind.NOT_FOUND.because(
                        "there is no namespace " + call.id().path());
            }
            return ApolloResponse.json(NamespaceJson.of(call.id(), edited.file(), reader.settings(call.id())));
        });
    }

    /// The response has the stored spelling of the name, so it needs a permission too.
    private CompletableFuture<ApolloResponse> lock(Call call) {
        var lock = new Lock(call.id().name(), false);
        return api.access().query(call.caller(), ConfigPermission.DRAFT, call.id(), _ -> ApolloResponse.json(lock));
    }

    /// Creates a namespace. This route has no placeholder for the environment, so the environment
    /// comes from the prefix of the URL, as for clients.
    private CompletableFuture<ApolloResponse> create(ApolloRequest request, Caller caller) {
        var body = request.body(Body.class);
        String format = body.format() == null ? ConfigFileFormat.Properties.getValue() : body.format();
        if (body.name() == null || !ConfigFileFormat.isValidFormat(format)) {
            throw ApolloRequest.invalid(
                    "a namespace needs a name, and one of the formats properties, xml, json, yml, yaml and txt");
        }
        String comment = body.comment() == null ? "" : body.comment();
        boolean isProperties = format.equalsIgnoreCase(ConfigFileFormat.Properties.getValue());
        boolean hasSuffix = isProperties || body.name().endsWith("." + format);
        var id = api.namespaces()
                .id(
                        request.environment(),
                        request.part(0),
                        NamespaceId.DEFAULT,
                        hasSuffix ? body.name() : body.name() + "." + format);
        if (isProperties && Namespaces.format(id.name()) != FileFormat.PROPERTIES) {
            throw ApolloRequest.invalid("the name " + id.name()
                    + " has the extension of a format other than properties: set format to match it");
        }
        return api.stored(caller, id).thenCompose(stored -> create(caller, stored, format, body.isPublic(), comment));
    }

    /// Creates the namespace with its settings. If the namespace already has items but no settings,
    /// only the settings are added. That can happen because scripts may add items without creating
    /// the namespace first.
    private CompletableFuture<ApolloResponse> create(
            Caller caller, NamespaceId id, String format, boolean isPublic, String comment) {
        return api.access()
                .query(caller, ConfigPermission.SETTINGS, id, reader -> {
                    var operations = new ArrayList<ConfigOperation>();
                    boolean exists = Edited.of(reader, id).exists();
                    if (exists && reader.settingsRevision(id) != 0) {
                        throw ApolloRequest.invalid("the namespace " + id.name() + " exists already");
                    }
                    if (!exists) {
                        var file = new NamespaceFile(Namespaces.format(id.name()), "");
                        operations.add(new ConfigOperation.SaveDraft(id, file, 0, 0));
                    }
                    var before = reader.settings(id);
                    var settings = new NamespaceSettings(
                            comment,
                            isPublic,
                            before.parent(),
                            before.approvals(),
                            before.releasesKept(),
                            before.schema());
                    operations.add(new ConfigOperation.PutSettings(id, settings, reader.settingsRevision(id)));
                    return operations.toArray(ConfigOperation[]::new);
                })
                .thenCompose(operations -> api.access().write(caller, comment, operations))
                .thenApply(
                        _ -> ApolloResponse.json(new Created(id.application(), id.name(), format, isPublic, comment)));
    }
}
