package io.althing.feature.kubernetes.service;

import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.api.mapping.StageFailures;
import io.althing.feature.kubernetes.StandardRules;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.webhook.IgnoredFailures;
import io.althing.feature.kubernetes.webhook.WebhookTransport;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.platform.secret.ConfiguredKeys;
import io.althing.platform.secret.MasterKeys;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.module.StateMachineModules;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The API of a member without peers and without controllers.
public final class SoloApi implements AutoCloseable {
    static final UserInfo ADMIN = new UserInfo(Caller.ANONYMOUS, "ann", List.of("system:masters"));
    static final WriteOptions OPTIONS = WriteOptions.by("test");
    static final ApiResource MAPS = ApiResource.CONFIG_MAPS;

    final SoloMember member = new SoloMember(StateMachineModules.of(ObjectState.MACHINE));
    public final ProtocolContext context = new ProtocolContext(member, TestOptions.DEFAULT);
    public final ObjectService service = ObjectService.of(
            context, local -> StandardRules.of(member, local, WebhookTransport.NONE, new IgnoredFailures()));
    public final ObjectApi api = service.forUser(ADMIN);

    public SoloApi(@Nullable MasterKeys keys) {
        context.provide(ConfiguredKeys.class, new ConfiguredKeys(keys));
    }

    /// Parses JSON that has single quotes.
    static ObjectNode json(String text) {
        return ObjectJson.parseObject(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    static ApiStatusException failureOf(CompletableFuture<?> request) {
        return (ApiStatusException)
                StageFailures.cause(Objects.requireNonNull(catchThrowable(request::join), "the request has succeeded"));
    }

    static ObjectNode object(ApiResource type, String name, String fields) {
        ObjectNode object = json(fields).put("apiVersion", type.apiVersion()).put("kind", type.kind());
        Metadata.of(object).put("name", name).put("namespace", "default");
        return object;
    }

    ObjectNode create(ApiResource type, String name, String fields) {
        return api.create(type, object(type, name, fields), OPTIONS).join().object();
    }

    ObjectNode get(ApiResource type, String name) {
        return api.get(type, "default", name, "").join();
    }

    CompletableFuture<ObjectApi.Written> patching(ApiResource type, String name, String subresource, String patch) {
        return api.patch(type, "default", name, ObjectApi.PatchType.MERGE, json(patch), OPTIONS.of(subresource));
    }

    ObjectNode patch(ApiResource type, String name, String patch) {
        return patching(type, name, "", patch).join().object();
    }

    ObjectApi.Deleted delete(ApiResource type, String name, String options) {
        return api.delete(type, "default", name, json(options), OPTIONS).join();
    }

    long revision() {
        return member.store().revision();
    }

    void compact(long revision) {
        var done = new CompletableFuture<Object>();
        member.write(new Command.Compact(revision, Command.Compact.ALL_KEYSPACES), done::complete);
        done.join();
    }

    @Override
    public void close() {
        context.close();
        member.close();
    }
}
