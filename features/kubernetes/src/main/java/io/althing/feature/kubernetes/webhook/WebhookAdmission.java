package io.althing.feature.kubernetes.webhook;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import io.althing.feature.kubernetes.resource.Resource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// The admission check that calls webhooks. Mutating webhooks are called one after another, and
/// validating webhooks in parallel.
public record WebhookAdmission(WebhookClient client, LocalObjects objects, IgnoredFailures ignored)
        implements Admission {

    @Override
    public CompletionStage<ObjectNode> mutate(ObjectWrite write, ObjectNode object) {
        List<AdmissionCall> calls = calls(WebhookConfigurations.MUTATING, write);
        // The object that each webhook returned, by its position. It needs no lock, because the stages run one
        // after another.
        Map<Integer, ObjectNode> left = new HashMap<>();
        CompletableFuture<ObjectNode> last = completedFuture(object);
        for (int i = 0; i < 2 * calls.size(); i++) {
            int position = i % calls.size();
            boolean isFirstRound = i < calls.size();
            AdmissionCall call = calls.get(position);
            last = last.thenCompose(current -> {
                boolean isDue = isFirstRound
                        || (call.hook().path("reinvocationPolicy").asText().equals("IfNeeded")
                                && left.containsKey(position)
                                && !current.equals(left.get(position)));
                if (!isDue || !WebhookRules.selects(call.hook(), write, current, objects)) {
                    return completedFuture(current);
                }
                return call.run(client, current, true).thenApply(result -> {
                    left.put(position, result);
                    return result;
                });
            });
        }
        return last;
    }

    @Override
    public CompletionStage<?> validate(ObjectWrite write, ObjectNode object) {
        return CompletableFuture.allOf(calls(WebhookConfigurations.VALIDATING, write).stream()
                .filter(call -> WebhookRules.selects(call.hook(), write, object, objects))
                .map(call -> call.run(client, object, false))
                .toArray(CompletableFuture[]::new));
    }

    private List<AdmissionCall> calls(ApiResource kind, ObjectWrite write) {
        List<ObjectNode> configurations = objects.list(kind, "");
        // Webhooks are not called for their own API group, so that a failing webhook cannot prevent its own
        // removal.
        if (configurations.isEmpty() || write.type().group().equals(WebhookConfigurations.GROUP)) {
            return List.of();
        }
        List<Resource> served = objects.resources();
        Resource requested = served.stream()
                .filter(each -> each.type().equals(write.type()))
                .findFirst()
                .orElseThrow(() ->
                        ApiStatusException.notFound(write.type(), write.key().name()));
        return configurations.stream()
                .flatMap(each -> ObjectJson.stream(each.path("webhooks")))
                .flatMap(hook -> WebhookRules.versionFor(hook, write, requested, served)
                        .map(wanted -> new AdmissionCall(hook, write, requested, wanted, ignored))
                        .stream())
                .toList();
    }
}
