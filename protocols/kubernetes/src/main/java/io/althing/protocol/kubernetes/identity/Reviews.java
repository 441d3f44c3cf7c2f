package io.althing.protocol.kubernetes.identity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.ObjectApis;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.feature.kubernetes.rbac.AccessRequest;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.feature.kubernetes.schema.TypeSchema;
import io.althing.protocol.kubernetes.http.BodyReader;
import io.althing.protocol.kubernetes.http.KubernetesCall;
import io.althing.protocol.kubernetes.http.ResourceHandler;
import io.althing.protocol.kubernetes.http.ResourcePath;
import io.althing.protocol.kubernetes.http.ResponseFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;

/// Serves the review kinds, such as TokenReview and SubjectAccessReview, and issues the tokens of
/// service accounts. Creating a review returns an answer, and stores nothing.
public record Reviews(
        ObjectApis apis, Authorization authorization, RequestUsers users, SignedTokens tokens, BodyReader bodies) {
    private static final String AUTHENTICATION = "authentication.k8s.io";
    private static final String AUTHORIZATION = "authorization.k8s.io";
    private static final long LIFE_SECONDS_MIN = 600;
    private static final long LIFE_SECONDS_DEFAULT = 3600;
    private static final ApiResource TOKEN_REQUEST = new ApiResource(AUTHENTICATION, "v1", "", "TokenRequest", true);

    /// Computes the `status` of a review from its `spec`.
    private interface Answer {
        ObjectNode to(KubernetesCall call, ResourcePath path, ObjectNode spec);
    }

    public List<ResourceHandler> handlers() {
        return List.of(
                review(
                        AUTHENTICATION,
                        "SelfSubjectReview",
                        (call, _, _) -> ObjectJson.object().set("userInfo", json(call.user()))),
                review(AUTHENTICATION, "TokenReview", (_, _, spec) -> reviewToken(spec)),
                review(AUTHORIZATION, "SelfSubjectAccessReview", (call, _, spec) -> access(call.user(), spec)),
                review(AUTHORIZATION, "SubjectAccessReview", (call, _, spec) -> access(subject(call, spec), spec)),
                review(AUTHORIZATION, "LocalSubjectAccessReview", this::localAccess),
                review(AUTHORIZATION, "SelfSubjectRulesReview", (call, _, spec) -> rules(call.user(), spec)),
                handler(ApiResource.SERVICE_ACCOUNTS, "token", TOKEN_REQUEST, this::issueToken));
    }

    private ResourceHandler review(String group, String kind, Answer answer) {
        var type = new ApiResource(group, "v1", kind.toLowerCase(Locale.ROOT) + "s", kind, kind.startsWith("Local"));
        return handler(type, "", type, answer);
    }

    private ResourceHandler handler(ApiResource type, String subresource, ApiResource kind, Answer answer) {
        return new ResourceHandler(type, subresource, kind, List.of("create"), (call, path) -> {
            var format = ResponseFormat.choose(call.header("Accept"), Set.of());
            ObjectNode review = TypeSchema.published(kind.apiVersion(), kind.kind())
                    .decode(bodies.object(call, call::warn), call::warn);
            review.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
            review.set(
                    "status",
                    answer.to(call, path, review.get("spec") instanceof ObjectNode spec ? spec : ObjectJson.object()));
            call.respond(201, format, review);
        });
    }

    private static ObjectNode json(UserInfo user) {
        ObjectNode json = ObjectJson.object().put("username", user.name());
        user.groups().forEach(json.putArray("groups")::add);
        return json;
    }

    /// Answers a TokenReview. It accepts only signed tokens, because it could otherwise be used to
    /// guess passwords.
    private ObjectNode reviewToken(ObjectNode spec) {
        String token = spec.path("token").asText("");
        List<String> audiences = audiences(spec);
        ObjectNode status = ObjectJson.object();
        try {
            status.put("authenticated", true)
                    .set("user", json(users.ofToken(token, audiences).get()));
            tokens.verify(token).audiences().stream()
                    .filter(audiences::contains)
                    .forEach(status.putArray("audiences")::add);
        } catch (ApiStatusException e) {
            status.put("authenticated", false).put("error", e.getMessage()).putObject("user");
        }
        return status;
    }

    private static List<String> audiences(ObjectNode spec) {
        return spec.path("audiences").isEmpty()
                ? List.of(SignedTokens.AUDIENCE)
                : ObjectJson.texts(spec.path("audiences"));
    }

    private static UserInfo subject(KubernetesCall call, ObjectNode spec) {
        String name = spec.path("user").asText("");
        if (name.isEmpty() && spec.path("groups").isEmpty()) {
            throw invalid("spec.user", "at least one of user or group must be specified");
        }
        return new UserInfo(call.user().caller(), name, ObjectJson.texts(spec.path("groups")));
    }

    private ObjectNode localAccess(KubernetesCall call, ResourcePath path, ObjectNode spec) {
        if (!spec.at("/resourceAttributes/namespace").asText("").equals(path.namespace())) {
            throw invalid("spec.resourceAttributes.namespace", "must match metadata.namespace");
        }
        return access(subject(call, spec), spec);
    }

    private ObjectNode access(UserInfo user, ObjectNode spec) {
        JsonNode resource = spec.path("resourceAttributes");
        JsonNode other = spec.path("nonResourceAttributes");
        if (resource.isObject() == other.isObject()) {
            throw invalid(
                    "spec.resourceAttributes",
                    "exactly one of nonResourceAttributes or resourceAttributes must be specified");
        }
        Function<String, String> part =
                name -> (resource.isObject() ? resource : other).path(name).asText("");
        users.catchUp();
        ObjectNode status = ObjectJson.object()
                .put(
                        "allowed",
                        authorization.allowsInReview(
                                user,
                                new AccessRequest(
                                        part.apply("verb"),
                                        part.apply("group"),
                                        part.apply("resource"),
                                        part.apply("subresource"),
                                        part.apply("namespace"),
                                        part.apply("name"),
                                        part.apply("path"))));
        return !users.isOn() && authorization.allowsEverything(user)
                ? status.put("reason", "authentication is off")
                : status;
    }

    private ObjectNode rules(UserInfo user, ObjectNode spec) {
        String namespace = spec.path("namespace").asText("");
        if (namespace.isEmpty()) {
            throw ApiStatusException.badRequest("no namespace on request");
        }
        users.catchUp();
        ObjectNode status = ObjectJson.object().put("incomplete", false);
        ArrayNode ofResources = status.putArray("resourceRules");
        ArrayNode ofPaths = status.putArray("nonResourceRules");
        authorization
                .rules(user, namespace)
                .forEach(rule -> (rule.path("nonResourceURLs").isEmpty() ? ofResources : ofPaths).add(rule));
        return status;
    }

    private ObjectNode issueToken(KubernetesCall call, ResourcePath path, ObjectNode spec) {
        long lifeSeconds = spec.path("expirationSeconds").asLong(LIFE_SECONDS_DEFAULT);
        if (lifeSeconds < LIFE_SECONDS_MIN) {
            throw ApiStatusException.invalid(
                    TOKEN_REQUEST,
                    "",
                    List.of(FieldError.invalid(
                            "spec.expirationSeconds", lifeSeconds, "may not specify a duration less than 10 minutes")));
        }
        if (lifeSeconds > SignedTokens.LIFE_SECONDS_MAX) {
            lifeSeconds = SignedTokens.LIFE_SECONDS_MAX;
            call.warn("the requested expiration was shortened to " + lifeSeconds + " seconds");
        }
        if (!users.isOn()) {
            call.warn("authentication is off: clients without a token may do everything,"
                    + " and this token is refused once authentication is on");
        }
        ObjectApi api = apis.forUser(call.user());
        List<ObjectNode> bound =
                new ArrayList<>(List.of(api.get(ApiResource.SERVICE_ACCOUNTS, path.namespace(), path.name(), "")
                        .join()));
        if (spec.get("boundObjectRef") instanceof ObjectNode reference) {
            bound.add(boundObject(api, path.namespace(), reference));
        }
        authorization.requireForToken(call.user(), bound);
        List<String> audiences = audiences(spec);
        audiences.forEach(spec.put("expirationSeconds", lifeSeconds).putArray("audiences")::add);
        var token = tokens.ofServiceAccount(call.user().caller(), bound, audiences, lifeSeconds);
        return ObjectJson.object()
                .put("token", token.text())
                .put("expirationTimestamp", Timestamps.seconds(token.expiresMillis()));
    }

    private static ObjectNode boundObject(ObjectApi api, String namespace, ObjectNode reference) {
        String kind = reference.path("kind").asText("");
        ApiResource type = SignedTokens.BOUND.get(kind.toLowerCase(Locale.ROOT));
        if (type == null || type.equals(ApiResource.SERVICE_ACCOUNTS)) {
            throw ApiStatusException.badRequest(
                    "cannot bind a token to an object of the kind \"" + kind + "\": use a Pod, a Secret or a Node");
        }
        ObjectNode object = api.get(
                        type,
                        type.isNamespaced() ? namespace : "",
                        reference.path("name").asText(""),
                        "")
                .join();
        String uid = reference.path("uid").asText("");
        if (!uid.isEmpty() && !uid.equals(Metadata.uid(object))) {
            throw ApiStatusException.conflict(
                    type,
                    Metadata.name(object),
                    "the UID in the bound object reference does not match: the object was deleted and created again");
        }
        return object;
    }

    private static ApiStatusException invalid(String field, String detail) {
        return ApiStatusException.invalid(
                new ApiResource(AUTHORIZATION, "v1", "", "SubjectAccessReview", false),
                "",
                List.of(FieldError.invalid(field, "", detail)));
    }
}
