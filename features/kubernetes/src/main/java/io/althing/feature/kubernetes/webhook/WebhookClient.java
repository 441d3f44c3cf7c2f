package io.althing.feature.kubernetes.webhook;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.api.mapping.StageFailures;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.logs.AgentAddress;
import io.althing.feature.kubernetes.logs.ServiceBackend;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Sends review requests to the webhook that a `clientConfig` describes. Thread-safe.
public final class WebhookClient {
    private static final int HTTPS_PORT = 443;

    private final WebhookTransport transport;
    private final LocalObjects objects;
    private final AtomicInteger turn = new AtomicInteger();

    public WebhookClient(WebhookTransport transport, LocalObjects objects) {
        this.transport = transport;
        this.objects = objects;
    }

    /// Sends a review, and returns the `response` field of the answer. Use [#causeOf] to get the
    /// message of a failure.
    ///
    /// @param kind `AdmissionReview` or `ConversionReview`
    /// @param request the request; this method adds a `uid` to it
    public CompletableFuture<JsonNode> review(
            JsonNode config, String apiVersion, String kind, ObjectNode request, int timeoutSeconds) {
        String uid = UUID.randomUUID().toString();
        ObjectNode review = ObjectJson.object().put("kind", kind).put("apiVersion", apiVersion);
        review.set("request", request.put("uid", uid));
        URI url = urlOf(config, timeoutSeconds);
        String namespace = request.path("namespace")
                .asText(request.at("/objects/0/metadata/namespace").asText());
        return completedFuture(config)
                .thenCompose(_ -> transport.send(
                        target(config, url),
                        new WebhookTransport.Post(
                                url.getRawPath() + "?" + url.getRawQuery(), ObjectJson.bytes(review), namespace),
                        Duration.ofSeconds(timeoutSeconds)))
                .exceptionally(failure -> {
                    throw failed("Post \"" + url + "\": " + causeOf(failure));
                })
                .thenApply(body -> responseOf(body, apiVersion, kind, uid));
    }

    public static String causeOf(Throwable failure) {
        return String.valueOf(StageFailures.cause(failure).getMessage());
    }

    /// Creates the exception for a failed call. [#causeOf] returns its message.
    public static CompletionException failed(String cause) {
        return new CompletionException(new IOException(cause));
    }

    private static JsonNode responseOf(byte[] body, String apiVersion, String kind, String uid) {
        JsonNode review;
        try {
            review = ObjectJson.parseObject(body);
        } catch (ApiStatusException e) {
            throw failed("received invalid webhook response: it is not a JSON object");
        }
        JsonNode response = review.path("response");
        boolean isStrict = apiVersion.endsWith("/v1");
        if (!response.isObject()) {
            throw failed("received invalid webhook response: webhook response was absent");
        } else if (isStrict && !response.path("uid").asText().equals(uid)) {
            throw failed("received invalid webhook response: expected response.uid=\"" + uid + "\"");
        } else if (isStrict
                && !(review.path("apiVersion").asText().equals(apiVersion)
                        && review.path("kind").asText().equals(kind))) {
            throw failed(
                    "received invalid webhook response: expected webhook response of " + apiVersion + ", Kind=" + kind);
        }
        return response;
    }

    /// Returns the first of a webhook's review versions that Althing supports.
    public static Optional<String> reviewVersion(JsonNode versions) {
        return ObjectJson.texts(versions).stream()
                .filter(Set.of("v1", "v1beta1")::contains)
                .findFirst();
    }

    /// Builds the URL of a webhook from its `clientConfig`.
    ///
    /// @throws IllegalArgumentException if the names or the path do not form a valid URL
    static URI urlOf(JsonNode config, int timeoutSeconds) {
        JsonNode service = config.path("service");
        String url = !service.isObject()
                ? config.path("url").asText()
                : "https://" + service.path("name").asText() + "."
                        + service.path("namespace").asText() + ".svc:"
                        + service.path("port").asInt(HTTPS_PORT)
                        + service.path("path").asText("");
        // Kubernetes collapses repeated slashes in the path, and the URLs that envtest writes rely on that.
        url = url.replaceAll("(?<=[^:/])/{2,}", "/");
        return URI.create(
                url + (Objects.toString(URI.create(url).getRawPath(), "").isEmpty() ? "/" : "") + "?timeout="
                        + timeoutSeconds + "s");
    }

    private WebhookTransport.Target target(JsonNode config, URI url) {
        String caBundle = config.path("caBundle").asText("");
        String host = Objects.toString(url.getHost(), "").replace("[", "").replace("]", "");
        int port = url.getPort() < 0 ? HTTPS_PORT : url.getPort();
        if (!config.path("service").isObject()) {
            return new WebhookTransport.Target(host, port, host, caBundle);
        }
        String namespace = config.at("/service/namespace").asText();
        String name = config.at("/service/name").asText();
        JsonNode service = objects.find(ApiResource.SERVICES, namespace, name)
                .orElseThrow(() -> failed("service \"" + name + "\" not found"));
        if (service.at("/spec/type").asText().equals("ExternalName")) {
            return new WebhookTransport.Target(service.at("/spec/externalName").asText(), port, host, caBundle);
        }
        JsonNode servicePort = ObjectJson.stream(service.at("/spec/ports"))
                .filter(each -> each.path("port").asInt() == port)
                .findFirst()
                .orElseThrow(() -> failed("no service port " + port + " found for service \"" + name + "\""));
        List<ServiceBackend> ready = ServiceBackend.of(objects, service, servicePort);
        if (ready.isEmpty()) {
            throw failed("no endpoints available for service \"" + name + "\"");
        }
        ServiceBackend backend = ready.get(Math.floorMod(turn.getAndIncrement(), ready.size()));
        return new WebhookTransport.Target(backend.address(), backend.port(), host, caBundle, containerAt(backend));
    }

    private WebhookTransport.@Nullable Container containerAt(ServiceBackend backend) {
        try {
            return backend.pod(objects).orElse(null) instanceof ObjectNode pod
                            && !pod.at("/status/podIP").equals(pod.at("/status/hostIP"))
                    ? new WebhookTransport.Container(
                            AgentAddress.of(objects, pod.at("/spec/nodeName").asText()), Metadata.uid(pod))
                    : null;
        } catch (IOException _) {
            // The pods of other nodes, such as a kubelet, are reached at their own addresses.
            return null;
        }
    }
}
