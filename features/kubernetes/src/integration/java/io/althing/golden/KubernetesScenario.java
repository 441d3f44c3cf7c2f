package io.althing.golden;

import static io.althing.store.data.Bytes.utf8;

import io.althing.feature.kubernetes.state.ObjectContent;
import io.althing.feature.kubernetes.state.ObjectLinks;
import io.althing.feature.kubernetes.state.ObjectOperation;
import io.althing.feature.kubernetes.state.ObjectOperation.Condition;
import io.althing.feature.kubernetes.state.ObjectOperation.Put;
import io.althing.feature.kubernetes.state.ObjectOperation.Remove;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.StoredKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Every operation and table of the feature `kubernetes`.
record KubernetesScenario(Recording log) {
    private static final Condition ABSENT = new Condition(0, 0, 0);
    private static final StoredKey NAMESPACE = new StoredKey("", "namespaces", "", "shop");
    private static final StoredKey SERVICE = new StoredKey("", "services", "shop", "web");

    void run() {
        refuse(put(SERVICE, ABSENT, false));
        long namespace = write(put(NAMESPACE, ABSENT, false));
        long service = write(put(SERVICE, ABSENT, false, "port/30001"));
        refuse(put(SERVICE, ABSENT, false));
        refuse(put(key("services", "other"), ABSENT, false, "port/30001"));
        write(new Remove(SERVICE, new Condition(service, 0, 0), "ann"));
        write(put(SERVICE, ABSENT, false, "port/30002"));

        long term = log.member.status().term();
        StoredKey event = key("events", "started");
        refuse(put(event, new Condition(0, 0, term + 1), false));
        write(new Put(
                event,
                new Condition(0, 0, term),
                "controller",
                content(event, null, false),
                Recording.LONG.toMillis(),
                SERVICE));
        write(new ObjectOperation.Expire());

        StoredKey secret = key("secrets", "password");
        var sealed = new ObjectContent.Sealed("2027-01-01", utf8("wrapped"), utf8("encrypted"));
        write(new Remove(
                secret,
                new Condition(write(new Put(secret, ABSENT, "ann", content(secret, sealed, false), 0, null)), 0, 0),
                "ann"));

        write(put(NAMESPACE, new Condition(namespace, 0, 0), true));
        refuse(put(key("configmaps", "late"), ABSENT, false));
        long rules = write(put(
                new StoredKey("admissionregistration.k8s.io", "validatingwebhookconfigurations", "", "none"),
                ABSENT,
                false));
        var other = new StoredKey("", "namespaces", "", "other");
        refuse(put(other, ABSENT, false));
        write(put(other, new Condition(0, rules, 0), false));
    }

    private long write(ObjectOperation operation) {
        return log.write(ObjectState.MACHINE, operation).revision();
    }

    private void refuse(ObjectOperation operation) {
        log.writeRefused(ObjectState.MACHINE.command(operation));
    }

    private static StoredKey key(String plural, String name) {
        return new StoredKey("", plural, "shop", name);
    }

    private static Put put(StoredKey key, Condition condition, boolean isDeleting, String... claims) {
        return new Put(key, condition, "ann", content(key, null, isDeleting, claims), 0, null);
    }

    private static ObjectContent content(
            StoredKey key, ObjectContent.@Nullable Sealed sealed, boolean isDeleting, String... claims) {
        String json = "{\"metadata\":{\"name\":\"%s\",\"namespace\":\"%s\",\"uid\":\"%s\"}}"
                .formatted(key.name(), key.namespace(), key.path());
        var owners =
                key.equals(SERVICE) ? List.of(new ObjectLinks.Owner("absent", true)) : List.<ObjectLinks.Owner>of();
        List<String> tags = key.equals(SERVICE) ? List.of("selects/app=web") : List.of();
        return new ObjectContent(
                "v1",
                utf8(json),
                sealed,
                isDeleting,
                List.of(claims),
                new ObjectLinks(key.path(), isDeleting, owners, tags));
    }
}
