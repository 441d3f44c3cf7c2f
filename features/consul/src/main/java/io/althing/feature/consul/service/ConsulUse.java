package io.althing.feature.consul.service;

import io.althing.api.v1.DeleteConsulKeyRequest;
import io.althing.api.v1.GetConsulKeyRequest;
import io.althing.api.v1.ListConsulKeysRequest;
import io.althing.api.v1.PutConsulKeyRequest;
import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulView;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.activity.view.NameRule;
import io.althing.platform.activity.view.SpaceSource;
import io.althing.platform.search.NameSource;
import io.althing.store.data.Bytes;
import java.util.List;

/// Describes Consul's keys for the views of who uses what.
public final class ConsulUse implements FeatureUse {
    @Override
    public List<NameRule> rules() {
        return List.of(NameRule.ofText(NameKind.CONSUL_KEY, ConsulView::nameOfKey));
    }

    @Override
    public List<SpaceSource> spaces() {
        var entries = new SpaceSource.Part(
                prefix -> List.of(ConsulView.rowsOfKeys(NameSource.text(prefix))),
                row -> Bytes.utf8(ConsulView.keyOf(row)));
        return List.of(
                new SpaceSource(NameKind.CONSUL_KEY, ConsulModule.NUMBER, '/', List.of(entries), team -> team + "/"));
    }

    @Override
    public void describe(String method, Object request, RequestActivity activity) {
        switch (request) {
            case GetConsulKeyRequest get -> activity.read(NameKind.CONSUL_KEY, get.getKey());
            case ListConsulKeysRequest list ->
                activity.uses(UseType.READ, NameKind.CONSUL_KEY, Bytes.utf8(list.getPrefix()), true);
            case PutConsulKeyRequest put -> activity.write(NameKind.CONSUL_KEY, put.getKey());
            case DeleteConsulKeyRequest delete ->
                activity.uses(UseType.WRITE, NameKind.CONSUL_KEY, Bytes.utf8(delete.getKey()), delete.getPrefix());
            default -> {}
        }
    }
}
