package io.althing.protocol.kubernetes.objects;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.rbac.AccessRequest;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.protocol.kubernetes.http.KubernetesCall;
import io.althing.protocol.kubernetes.http.ResourcePath;
import io.althing.store.data.Bytes;

/// Reports the objects that a request is about to the views of who uses what.
final class ObjectActivity {
    private ObjectActivity() {}

    /// Reports a request by its path. The name of a new object is in the body; see [#created].
    static void report(KubernetesCall call, ResourcePath path, AccessRequest access) {
        RequestActivity activity = call.activity();
        activity.operation(access.verb() + " " + path.plural());
        Bytes name = name(path, access.name());
        boolean isPrefix = access.name().isEmpty();
        switch (access.verb()) {
            case "get", "list" -> activity.uses(UseType.READ, NameKind.OBJECT, name, isPrefix);
            case "watch" -> activity.open(UseType.FOLLOW, NameKind.OBJECT, name, isPrefix);
            case "update" -> activity.uses(typeOfWrite(path), NameKind.OBJECT, name, isPrefix);
            default -> {
                if (!isPrefix || !access.verb().equals("create")) {
                    activity.uses(UseType.WRITE, NameKind.OBJECT, name, isPrefix);
                }
            }
        }
    }

    /// Reports the object that a request for a collection has created.
    static void created(KubernetesCall call, ResourcePath path, JsonNode object) {
        if (path.name().isEmpty()) {
            Bytes name = name(path, object.at("/metadata/name").asText());
            call.activity().uses(typeOfWrite(path), NameKind.OBJECT, name, false);
        }
    }

    /// A leader creates its Lease, and then keeps it by updates.
    private static UseType typeOfWrite(ResourcePath path) {
        return path.plural().equals("leases") && path.group().equals("coordination.k8s.io")
                ? UseType.HOLD
                : UseType.WRITE;
    }

    private static Bytes name(ResourcePath path, String name) {
        return Bytes.utf8(path.plural() + (path.group().isEmpty() ? "" : "." + path.group()) + "/"
                + (path.namespace().isEmpty() ? "" : path.namespace() + "/") + name);
    }
}
