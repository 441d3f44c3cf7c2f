package io.althing.feature.kubernetes.rbac;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.DeletedNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Ties each subject of a binding to the user who has its name when the subject is added. An
/// annotation lists the [stamps][DeletedNames] of these users, unless all are 0. Clients cannot
/// change that annotation. This check must come after the webhooks.
public record SubjectStamps(Supplier<AuthState> auth) implements Admission {

    private static final String ANNOTATION = "althing.io/user-stamps";

    /// Returns the stamps of the users in a binding, by name.
    static Map<String, Long> of(JsonNode binding) {
        String[] stamps = annotationOf(binding).split(",", -1);
        Map<String, Long> byName = new HashMap<>();
        List<String> users = usersOf(binding);
        for (int i = 0; i < users.size(); i++) {
            byName.put(
                    users.get(i), i < stamps.length && stamps[i].matches("\\d{1,18}") ? Long.parseLong(stamps[i]) : 0);
        }
        return byName;
    }

    @Override
    public CompletionStage<ObjectNode> mutate(ObjectWrite write, ObjectNode object) {
        if (!write.type().group().equals(Authorization.GROUP) || write.operation() == ObjectWrite.Operation.DELETE) {
            return CompletableFuture.completedFuture(object);
        }
        Map<String, Long> kept = write.old() instanceof ObjectNode old ? of(old) : Map.of();
        String stamps = usersOf(object).stream()
                .map(name -> kept.getOrDefault(name, newStamp(write, name)).toString())
                .collect(Collectors.joining(","));
        if (stamps.matches("[0,]*") && annotationOf(object).isEmpty()) {
            return CompletableFuture.completedFuture(object);
        }
        ObjectNode stamped = object.deepCopy();
        stamped.withObject("/metadata/annotations").put(ANNOTATION, stamps);
        return CompletableFuture.completedFuture(stamped);
    }

    /// A team must not learn whether a user outside of it was deleted, so such a user gets the time.
    private long newStamp(ObjectWrite write, String name) {
        AuthState state = auth.get();
        String team = state.ownerOfName(write.key().namespace());
        boolean isForeign = !team.isEmpty() && !team.equals(state.ownerOfName(name));
        return Math.max(DeletedNames.stampOf(state, name), isForeign ? write.nowMillis() : 0);
    }

    private static String annotationOf(JsonNode binding) {
        return binding.at("/metadata/annotations").path(ANNOTATION).asText();
    }

    private static List<String> usersOf(JsonNode binding) {
        return ObjectJson.stream(binding.path("subjects"))
                .filter(subject -> subject.path("kind").asText().equals("User"))
                .map(subject -> subject.path("name").asText())
                .toList();
    }
}
