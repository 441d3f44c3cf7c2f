package io.althing.feature.kubernetes.simulation.api;

import static io.althing.feature.kubernetes.object.ApiResource.CONFIG_MAPS;
import static io.althing.feature.kubernetes.object.ApiResource.NAMESPACES;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.api.mapping.StageFailures;
import io.althing.feature.kubernetes.api.EncodedObject;
import io.althing.feature.kubernetes.api.ListOptions;
import io.althing.feature.kubernetes.api.ListPart;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.ObjectWatch;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.simulation.api.ApiObservation.Period;
import io.althing.feature.kubernetes.simulation.api.ApiObservation.Verb;
import io.althing.feature.kubernetes.simulation.api.ApiObservation.Write;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.platform.concurrent.Background;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.cluster.SimMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A simulated client that sends one request at a time, each to a random member. Like an informer,
/// it also watches from the revision of a list, and resumes the watch at other members.
final class ApiClient {
    private static final List<String> NAMESPACE_NAMES = List.of("default", "default", "changing");
    private static final List<String> SELECTORS = List.of("", "color=red");
    private static final WriteOptions OPTIONS = WriteOptions.by("simulator");
    private static final long PAUSE_NANOS_MAX = 60_000_000;

    /// The time after which the client abandons a request, because a request to a crashed member
    /// never completes.
    private static final long TIMEOUT_NANOS = 2_000_000_000L;

    private static final long WATCH_NANOS_MAX = 1_000_000_000L;

    private final WorkloadContext context;
    private final Function<SimMember, ObjectApi> apis;
    private final Consumer<ApiObservation> observations;
    private final int number;
    private final RandomGenerator random;
    private final String selector;

    /// The last version that this client has seen of each object.
    private final Map<String, ObjectNode> known = new TreeMap<>();

    private long watchedRevision;
    private int writes;

    ApiClient(
            WorkloadContext context,
            Function<SimMember, ObjectApi> apis,
            Consumer<ApiObservation> observations,
            int number) {
        this.context = context;
        this.apis = apis;
        this.observations = observations;
        this.number = number;
        this.random = context.scheduler().randomness().of("kubernetes client", number);
        this.selector = SELECTORS.get(number % SELECTORS.size());
    }

    void start() {
        later(this::request);
        later(this::watch);
    }

    private void later(Consumer<ObjectApi> task) {
        context.recorder().after(number, random.nextLong(PAUSE_NANOS_MAX), () -> {
            if (!context.recorder().isClosed()) {
                anyApi().ifPresentOrElse(task, () -> later(task));
            }
        });
    }

    private Optional<ObjectApi> anyApi() {
        return context.recorder().anyMember(random).map(apis);
    }

    private long newestRevision() {
        var changes = context.history(ObjectState.NUMBER).history();
        long applied = context.cluster().up().stream()
                .mapToLong(each -> each.member().store().revision())
                .max()
                .orElse(0);
        return Math.max(applied, changes.isEmpty() ? 0 : changes.lastKey());
    }

    private void request(ObjectApi api) {
        long floor = newestRevision();
        Supplier<Period> period = () -> new Period(floor, newestRevision());
        String namespace = NAMESPACE_NAMES.get(random.nextInt(NAMESPACE_NAMES.size()));
        String name = "m" + random.nextInt(3);
        CompletableFuture<?> result = switch (random.nextInt(12)) {
            case 0 -> get(api, namespace, name, period);
            case 1, 2 -> list(api, ListOptions.selecting(selector, "").page(1, ""), new ArrayList<>(), period);
            case 3 -> changeNamespace(api);
            default -> write(api, Verb.values()[random.nextInt(Verb.values().length)], namespace, name, period);
        };
        var ended = new CompletableFuture<Void>();
        Background.logFailure(result.whenComplete((_, failure) -> {
            expectOnlyErrorsOfTheApi(failure);
            ended.complete(null);
        }));
        context.scheduler().after(TIMEOUT_NANOS, () -> ended.complete(null));
        Background.logFailure(ended.thenRun(() -> later(this::request)));
    }

    /// Fails the simulation for an unexpected error. It throws in a separate event, because a
    /// future would swallow the exception.
    private void expectOnlyErrorsOfTheApi(@Nullable Throwable failure) {
        if (failure != null && !List.of(403, 404, 409, 410, 429, 503).contains(codeOf(failure))) {
            context.scheduler().after(0, () -> {
                throw new AssertionError("a request has failed with " + failure, failure);
            });
        }
    }

    private static int codeOf(@Nullable Throwable failure) {
        return failure != null && StageFailures.cause(failure) instanceof ApiStatusException status ? status.code() : 0;
    }

    private CompletableFuture<?> get(ObjectApi api, String namespace, String name, Supplier<Period> period) {
        return api.get(CONFIG_MAPS, namespace, name, "").whenComplete((object, failure) -> {
            if (failure == null || codeOf(failure) == 404) {
                observations.accept(new ApiObservation.Got(namespace + "/" + name, object, period.get()));
            }
        });
    }

    private CompletableFuture<?> write(
            ObjectApi api, Verb verb, String namespace, String name, Supplier<Period> period) {
        String key = namespace + "/" + name;
        ObjectNode last = known.get(key);
        boolean isConditional = last != null && (verb == Verb.UPDATE || verb == Verb.DELETE);
        var write = new Write(
                verb, key, number + "-" + ++writes, last != null && isConditional ? Metadata.revision(last) : 0);
        ObjectNode object = CONFIG_MAPS.newObject(namespace, name);
        Metadata.of(object).putObject("labels").put("color", random.nextBoolean() ? "red" : "blue");
        object.putObject("data").put("of-" + number, write.token());
        ObjectNode deleteOptions = ObjectJson.object();
        if (isConditional) {
            Metadata.of(object).put("resourceVersion", Long.toString(write.ifRevision()));
            deleteOptions.putObject("preconditions").put("resourceVersion", Long.toString(write.ifRevision()));
        }
        CompletableFuture<ObjectNode> result = switch (verb) {
            case CREATE -> api.create(CONFIG_MAPS, object, OPTIONS).thenApply(ObjectApi.Written::object);
            case UPDATE -> api.update(CONFIG_MAPS, object, OPTIONS).thenApply(ObjectApi.Written::object);
            case PATCH ->
                api.patch(CONFIG_MAPS, namespace, name, ObjectApi.PatchType.MERGE, object, OPTIONS)
                        .thenApply(ObjectApi.Written::object);
            case DELETE ->
                api.delete(CONFIG_MAPS, namespace, name, deleteOptions, OPTIONS).thenApply(ObjectApi.Deleted::object);
        };
        return result.whenComplete((written, failure) -> {
            if (failure == null) {
                known.put(key, written);
                observations.accept(new ApiObservation.Accepted(write, written, period.get()));
            } else if (List.of(403, 404, 409).contains(codeOf(failure))) {
                known.remove(key);
                observations.accept(new ApiObservation.Refused(write, codeOf(failure), period.get()));
            }
        });
    }

    /// Randomly creates a namespace, starts its deletion, or finalizes it.
    private CompletableFuture<?> changeNamespace(ObjectApi api) {
        ObjectNode namespace = NAMESPACES.newObject("", NAMESPACE_NAMES.getLast());
        return switch (random.nextInt(3)) {
            case 0 -> api.create(NAMESPACES, namespace, OPTIONS);
            case 1 -> api.delete(NAMESPACES, "", Metadata.name(namespace), ObjectJson.object(), OPTIONS);
            default -> api.update(NAMESPACES, namespace, OPTIONS.of("finalize"));
        };
    }

    /// Lists the ConfigMaps page by page. Each further page is read at a random member, after a
    /// pause.
    private CompletableFuture<?> list(
            ObjectApi api, ListOptions options, List<ObjectNode> items, Supplier<Period> period) {
        return api.list(CONFIG_MAPS, "", options).thenCompose(part -> {
            part.items().stream().map(EncodedObject::tree).forEach(each -> {
                items.add(each);
                known.put(ApiObservation.nameOf(each), each);
            });
            return rest(part, items).thenCompose(last -> {
                if (last.continueToken().isEmpty()) {
                    observations.accept(new ApiObservation.Listed(selector, last.revision(), items, period.get()));
                    watchedRevision = watchedRevision == 0 ? last.revision() : watchedRevision;
                    return CompletableFuture.<Void>completedFuture(null);
                }
                var next = new CompletableFuture<ObjectApi>();
                later(next::complete);
                return next.thenCompose(other -> list(other, options.page(1, last.continueToken()), items, period))
                        .thenRun(() -> {});
            });
        });
    }

    private static CompletableFuture<ListPart> rest(ListPart part, List<ObjectNode> items) {
        var next = part.next();
        return next == null
                ? CompletableFuture.completedFuture(part)
                : next.get().thenCompose(following -> {
                    following.items().forEach(each -> items.add(each.tree()));
                    return rest(following, items);
                });
    }

    private void watch(ObjectApi api) {
        long from = watchedRevision;
        var ended = new CompletableFuture<Void>();
        Background.logFailure(ended.thenRun(() -> later(this::watch)));
        long nanos = random.nextLong(WATCH_NANOS_MAX);
        context.scheduler().after(nanos, () -> ended.complete(null));
        if (from > 0) {
            Background.logFailure(api.watch(
                            CONFIG_MAPS, "", ListOptions.selecting(selector, "").at(from, ""))
                    .whenComplete((watch, failure) -> {
                        expectOnlyErrorsOfTheApi(failure);
                        if (failure == null) {
                            context.scheduler().after(nanos / 2, watch::requestBookmark);
                            follow(watch, ended);
                            Background.logFailure(ended.thenRun(watch::close));
                        }
                    }));
        }
    }

    private void follow(ObjectWatch watch, CompletableFuture<Void> ended) {
        Background.logFailure(watch.next().whenComplete((events, failure) -> {
            expectOnlyErrorsOfTheApi(failure);
            if (ended.isDone()) {
                return;
            } else if (failure != null) {
                watchedRevision = 0;
                ended.complete(null);
                return;
            }
            long through = Metadata.revision(events.getLast().object().tree());
            List<String> seen = events.stream()
                    .filter(each -> each.type() != ObjectWatch.EventType.BOOKMARK)
                    .map(each -> ApiObservation.eventOf(
                            each.type(),
                            each.object().tree(),
                            Metadata.revision(each.object().tree())))
                    .toList();
            observations.accept(new ApiObservation.Watched(selector, watchedRevision, through, seen));
            watchedRevision = through;
            follow(watch, ended);
        }));
    }
}
