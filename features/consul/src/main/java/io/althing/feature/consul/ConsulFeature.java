package io.althing.feature.consul;

import io.althing.feature.consul.service.ConsulKeyChanges;
import io.althing.feature.consul.service.ConsulKeysService;
import io.althing.feature.consul.service.ConsulKeysTarget;
import io.althing.feature.consul.service.ConsulLocks;
import io.althing.feature.consul.service.ConsulUse;
import io.althing.feature.consul.state.Confirmations;
import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRestore;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.consul.state.KeyScope;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.history.ChangeSource;
import io.althing.platform.lock.LockSource;
import io.althing.platform.migration.MigrationTarget;
import io.althing.platform.permission.FeatureNames;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.search.NameSource;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.state.TeamRestore;
import io.althing.platform.team.TeamNames;
import io.althing.platform.team.TeamRows;
import io.althing.store.data.Bytes;
import io.althing.store.module.StateMachineModule;
import java.util.List;

/// The feature that stores Consul's keys, sessions, events, prepared queries and ACLs. The native
/// gRPC API gives access only to the keys.
public final class ConsulFeature implements Feature {
    @Override
    public String name() {
        return "consul";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(ConsulModule.MACHINE);
    }

    @Override
    public List<ChangeSource> changeSources(ProtocolContext context) {
        return List.of(new ConsulKeyChanges(new ConsulKeysService(context)));
    }

    @Override
    public List<NameSource> nameSources() {
        return List.of(new NameSource(
                "consul-key",
                (scope, prefix) -> new ConsulView(scope.keys(ConsulModule.NUMBER))
                        .keyNames(prefix)
                        .map(Bytes::utf8),
                (scope, name) -> isFound(scope, NameSource.text(name))));
    }

    /// A search cannot wait for the follower of a migration, so it leaves unconfirmed keys out.
    private static boolean isFound(NameSource.Scope scope, String key) {
        return scope.may(ReadPermission.of(ConsulView.nameOfKey(key)))
                && Confirmations.hasAll(scope.keys(ConsulModule.NUMBER), List.of(new KeyScope(false, key)));
    }

    @Override
    public List<MigrationTarget> migrationTargets() {
        return List.of(new ConsulKeysTarget());
    }

    @Override
    public List<LockSource> lockSources(ProtocolContext context) {
        return List.of(new ConsulLocks());
    }

    @Override
    public List<FeatureNames> permissionNames() {
        return List.of(FeatureNames.of(
                name(), "key/*", "session/*", "event/*", "query/*", "agent/*", "operator", "althing/consul/acl"));
    }

    @Override
    public FeatureUse use() {
        return new ConsulUse();
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("Consul's keys under {team}/, and events and prepared queries that begin with {team}-.")
                .own("key/{team}/*", "event/{team}-*", "query/{team}-*", "session/{team}-*")
                // Clients create sessions on the node of a member. Only the owner can find the id of a session.
                .writtenByAll("session/*")
                .reserve("consul");
    }

    @Override
    public TeamRestore teamRestore(StateMachineModule machine) {
        return ConsulRestore.RULES;
    }

    @Override
    public TeamRows teamRows(StateMachineModule machine) {
        return TeamRows.of()
                .named("key/{id}", "entries")
                .named("query/{name}", "queries")
                .transientRows("lock_delays", "deletions", "sessions", "events")
                .shared(
                        "unconfirmed",
                        "requested_names",
                        "confirmed_names",
                        "deletions_start",
                        "last_changes",
                        "acl_policies",
                        "acl_roles",
                        "acl_tokens",
                        "acl_grants",
                        "acl_permissions",
                        "acl_marks");
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        return RunningFeature.serving(new ConsulKeysService(context));
    }
}
