package io.althing.feature.kubernetes.service.write;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectApi.Deleted;
import io.althing.feature.kubernetes.api.ObjectApi.PatchType;
import io.althing.feature.kubernetes.api.ObjectApi.Written;
import io.althing.feature.kubernetes.api.ProcessWarnings;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.feature.kubernetes.patch.Patches;
import io.althing.feature.kubernetes.quota.QuotaCharge;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import io.althing.feature.kubernetes.resource.ObjectWrite.Operation;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.schema.TypeSchema;
import io.althing.feature.kubernetes.service.read.ObjectReader;
import io.althing.feature.kubernetes.service.storage.ClusterFailures;
import io.althing.store.module.ClusterTime;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// Implements the write operations of [io.althing.feature.kubernetes.api.ObjectApi] for one user.
/// Its methods must be called on the executor of the reader's link.
public record ObjectWriter(ObjectReader reader, WriteCounts counts, UserInfo user) {
    private static final int GENERATED_NAMES_MAX = 8;

    private CompletableFuture<PlannedWrite> run(
            ApiResource type,
            String namespace,
            String name,
            WriteOptions options,
            Function<WriteSteps, CompletableFuture<PlannedWrite>> compute) {
        // Send each warning only once, because every retry of the write produces the same warnings.
        Set<String> warned = ConcurrentHashMap.newKeySet();
        var once = new WriteOptions(
                options.subresource(),
                options.fieldManager(),
                options.fieldValidation(),
                options.isDryRun(),
                options.isForced(),
                text -> {
                    if (warned.add(text)
                            && !(reader.link().isClient() && ProcessWarnings.isNeedless(text, reader.objects()))) {
                        options.warnings().accept(text);
                    }
                });
        return new WriteLoop(
                        reader,
                        counts,
                        type,
                        namespace,
                        name,
                        target -> compute.apply(new WriteSteps(
                                        reader.objects(), reader.link(), counts.quota, user, once, target))
                                .thenCompose(
                                        plan -> chargeQuotas(target, once, plan).thenApply(_ -> plan)))
                .run();
    }

    /// Reserves what a planned write adds in each ResourceQuota of its namespace.
    private CompletableFuture<?> chargeQuotas(WriteTarget written, WriteOptions options, PlannedWrite plan) {
        var charge =
                new QuotaCharge(written.resource().storedType(), written.old(), plan.object(), written.nowMillis());
        // Even a write of the status can add something, because it can revive a pod that has ended.
        List<String> quotas = plan.isGone() ? List.of() : charge.quotas(reader.objects());
        Function<WriteSteps, CompletableFuture<PlannedWrite>> reserve =
                steps -> steps.target().old() instanceof ObjectNode quota
                        ? steps.store(charge.reserveIn(quota, reader.objects(), reader.objects()::revisionOf))
                        : CompletableFuture.completedFuture(new PlannedWrite(null, ObjectJson.object(), false, true));
        CompletableFuture<?> charged = CompletableFuture.completedFuture(plan);
        // Try all quotas first, so that a rejection by one quota leaves no reservation in another.
        for (boolean isDryRun : quotas.size() > 1 ? List.of(true, options.isDryRun()) : List.of(options.isDryRun())) {
            var own = new WriteOptions(
                    "status", options.fieldManager(), options.fieldValidation(), isDryRun, false, _ -> {});
            for (String quota : quotas) {
                charged = charged.thenCompose(
                        _ -> run(ApiResource.RESOURCE_QUOTAS, written.key().namespace(), quota, own, reserve));
            }
        }
        return charged;
    }

    private static Written written(PlannedWrite plan) {
        return new Written(plan.object(), plan.isCreated());
    }

    public CompletableFuture<Written> create(ApiResource type, ObjectNode sent, WriteOptions options) {
        if (!sent.path("metadata").path("resourceVersion").asText("").isEmpty()) {
            throw ApiStatusException.badRequest("resourceVersion should not be set on objects to be created");
        }
        return create(type, sent, options, 1).thenApply(ObjectWriter::written);
    }

    private CompletableFuture<PlannedWrite> create(
            ApiResource type, ObjectNode sent, WriteOptions options, int number) {
        String prefix = sent.path("metadata").path("generateName").asText("");
        boolean isGenerated = Metadata.name(sent).isEmpty() && !prefix.isEmpty();
        String name =
                isGenerated ? MetadataRules.generateName(prefix, reader.link().random()) : Metadata.name(sent);
        CompletableFuture<PlannedWrite> created = run(type, Metadata.namespace(sent), name, options, steps -> {
            ObjectNode named = sent;
            if (isGenerated) {
                named = sent.deepCopy();
                Metadata.of(named).put("name", name);
            }
            ObjectNode object = steps.decode(named);
            if (steps.target().old() != null) {
                throw ApiStatusException.alreadyExists(type, name);
            }
            return steps.manage(object);
        });
        return !isGenerated || number == GENERATED_NAMES_MAX
                ? created
                : created.exceptionallyCompose(failure ->
                        ClusterFailures.hasCode(failure, 409) ? create(type, sent, options, number + 1) : created);
    }

    public CompletableFuture<Written> update(ApiResource type, ObjectNode sent, WriteOptions options) {
        return change(type, Metadata.namespace(sent), Metadata.name(sent), options, steps -> {
            WriteTarget target = steps.target();
            JsonNode metadata = sent.path("metadata");
            if (target.old() == null
                    && target.resource().isCreatedByUpdate()
                    && options.subresource().isEmpty()) {
                // An update of an object that was deleted meanwhile must not bring it back.
                target.checkPrecondition(
                        "UID", metadata.path("uid"), ObjectJson.object().path("uid"));
                return steps.manage(steps.decode(sent));
            }
            target.checkPrecondition(
                    "UID",
                    metadata.path("uid"),
                    target.existing().path("metadata").path("uid"));
            boolean needsVersion =
                    target.resource().isCustom() && !options.subresource().equals(Scales.NAME);
            if (needsVersion && metadata.path("resourceVersion").asText("").isEmpty()) {
                throw ApiStatusException.invalid(
                        type,
                        Metadata.name(sent),
                        List.of(FieldError.invalid("metadata.resourceVersion", 0, "must be specified for an update")));
            }
            return replace(steps, decode(steps, sent, options.subresource().equals(Scales.NAME)));
        });
    }

    public CompletableFuture<Written> patch(
            ApiResource type,
            String namespace,
            String name,
            PatchType patchType,
            JsonNode patch,
            WriteOptions options) {
        return change(type, namespace, name, options, steps -> {
            Resource resource = steps.target().resource();
            if (patchType == PatchType.APPLY) {
                return apply(steps, patch);
            } else if (patchType == PatchType.MIGRATE) {
                return StorageMigration.plan(steps);
            }
            boolean isScale = options.subresource().equals(Scales.NAME);
            if (patchType == PatchType.STRATEGIC && resource.isCustom() && !isScale) {
                throw new ApiStatusException(
                        415,
                        "UnsupportedMediaType",
                        "the body of the request was in an unknown format - accepted media types include:"
                                + " application/json-patch+json,"
                                + " application/merge-patch+json, application/apply-patch+yaml");
            }
            ObjectNode old = isScale
                    ? Scales.of(resource, steps.target().existing())
                    : steps.target().existing();
            ObjectNode patched = patchType == PatchType.JSON
                    ? Patches.json(old, patch)
                    : patchType == PatchType.MERGE
                            ? Patches.merge(old, patch)
                            : Patches.strategic(old, patch, isScale ? schemaOf(Scales.TYPE) : resource.schema());
            return replace(steps, decodePatched(steps, patched, isScale));
        });
    }

    /// Decodes the result of a patch. A result that does not match the schema is reported as 422
    /// Invalid instead of 400, because the body itself was well-formed.
    private static ObjectNode decodePatched(WriteSteps steps, ObjectNode patched, boolean isScale) {
        try {
            return decode(steps, patched, isScale);
        } catch (ApiStatusException e) {
            throw e.code() != 400
                    ? e
                    : ApiStatusException.invalid(
                            steps.target().type(),
                            steps.target().key().name(),
                            List.of(new FieldError("FieldValueInvalid", "patch", "Invalid value: " + e.getMessage())));
        }
    }

    private static ObjectNode decode(WriteSteps steps, ObjectNode sent, boolean isScale) {
        return isScale ? steps.decode(schemaOf(Scales.TYPE), Scales.TYPE, sent) : steps.decode(sent);
    }

    private static CompletableFuture<PlannedWrite> apply(WriteSteps steps, JsonNode config) {
        WriteTarget target = steps.target();
        ObjectNode live = steps.options().subresource().isEmpty() ? target.old() : target.existing();
        if (live == null) {
            target.checkPrecondition(
                    "UID", config.at("/metadata/uid"), ObjectJson.object().path("uid"));
        } else if (config.at("/metadata/resourceVersion") instanceof JsonNode version
                && !version.asText("").isEmpty()
                && version.asLong() != target.state().revision()) {
            throw target.conflict(WriteTarget.MODIFIED);
        }
        return steps.link()
                .await(steps.fieldManager().apply(live, config, steps.options().isForced()))
                .thenCompose(object -> {
                    if (Metadata.name(object).isEmpty()) {
                        Metadata.of(object).put("name", target.key().name());
                    }
                    return steps.admit(object);
                });
    }

    private static CompletableFuture<PlannedWrite> replace(WriteSteps steps, ObjectNode decoded) {
        if (!steps.options().subresource().equals(Scales.NAME)) {
            return steps.manage(decoded);
        }
        steps.identify(decoded);
        return steps.manage(
                Scales.apply(steps.target().resource(), steps.target().existing(), decoded));
    }

    private static TypeSchema schemaOf(ApiResource type) {
        return TypeSchema.published(type.apiVersion(), type.kind());
    }

    private CompletableFuture<Written> change(
            ApiResource type,
            String namespace,
            String name,
            WriteOptions options,
            Function<WriteSteps, CompletableFuture<PlannedWrite>> compute) {
        return run(type, namespace, name, options, steps -> {
                    requireSubresource(steps.target().resource(), options.subresource());
                    return compute.apply(steps);
                })
                .thenApply(plan -> options.subresource().equals(Scales.NAME)
                        ? new Written(Scales.of(reader.objects().require(type), plan.object()), false)
                        : written(plan));
    }

    /// Checks that a resource has a subresource that reads or writes a part of the object, such as
    /// `status` or `scale`. The empty name is accepted too.
    ///
    /// @throws ApiStatusException 404 if the resource has no such subresource
    public static void requireSubresource(Resource resource, String subresource) {
        boolean isServed = switch (subresource) {
            case "" -> true;
            case "status" -> resource.hasStatus();
            case Scales.NAME -> resource.scale().isPresent();
            case "approval" -> resource.type().equals(ApiResource.SIGNING_REQUESTS);
            case ObjectWrite.EPHEMERAL_CONTAINERS -> resource.type().equals(ApiResource.PODS);
            case "finalize" -> resource.type().equals(ApiResource.NAMESPACES);
            default -> false;
        };
        if (!isServed) {
            throw ClusterFailures.unknownResource();
        }
    }

    public CompletableFuture<Deleted> delete(
            ApiResource type, String namespace, String name, JsonNode deleteOptions, WriteOptions options) {
        boolean isDryRun = options.isDryRun() || !deleteOptions.path("dryRun").isEmpty();
        var own = new WriteOptions(
                "", options.fieldManager(), options.fieldValidation(), isDryRun, false, options.warnings());
        return run(type, namespace, name, own, steps -> {
                    DeletionRules.check(steps.target(), deleteOptions);
                    ObjectNode old = steps.target().existing();
                    return admitOnly(steps, steps.write(Operation.DELETE, old), old)
                            .thenCompose(_ -> steps.store(DeletionRules.mark(steps.target(), deleteOptions)));
                })
                .thenApply(plan -> new Deleted(plan.object(), plan.isGone()));
    }

    private static CompletableFuture<ObjectNode> admitOnly(WriteSteps steps, ObjectWrite write, ObjectNode object) {
        return steps.mutate(write, object)
                .thenCompose(mutated -> steps.validate(write, mutated).thenApply(_ -> mutated));
    }

    /// Assigns a pod to a node, and returns the pod.
    public CompletableFuture<ObjectNode> bind(ObjectNode sent, WriteOptions options) {
        return run(
                        ApiResource.PODS,
                        Metadata.namespace(sent),
                        Metadata.name(sent),
                        options,
                        steps -> admitOnly(steps, steps.write(Operation.CREATE, null), sent)
                                .thenCompose(binding -> steps.store(PodBindings.bind(steps.target(), binding))))
                .thenApply(PlannedWrite::object);
    }

    /// Deletes a pod, unless admission or a disruption budget refuses its `Eviction`.
    public CompletableFuture<Deleted> evict(ObjectNode sent, WriteOptions options) {
        JsonNode deleteOptions = sent.path("deleteOptions");
        boolean isDryRun = options.isDryRun() || !deleteOptions.path("dryRun").isEmpty();
        var own = new WriteOptions(
                options.subresource(),
                options.fieldManager(),
                options.fieldValidation(),
                isDryRun,
                false,
                options.warnings());
        return run(ApiResource.PODS, Metadata.namespace(sent), Metadata.name(sent), own, steps -> {
                    DeletionRules.check(steps.target(), deleteOptions);
                    return admitOnly(steps, steps.write(Operation.CREATE, null), sent)
                            .thenCompose(_ -> chargeBudgets(steps.target(), own))
                            .thenCompose(_ -> steps.store(DeletionRules.markEvicted(steps.target(), deleteOptions)));
                })
                .thenApply(plan -> new Deleted(plan.object(), plan.isGone()));
    }

    private CompletableFuture<?> chargeBudgets(WriteTarget evicted, WriteOptions options) {
        ObjectNode pod = evicted.existing();
        ClusterTime time = reader.objects().member().time().withDate(evicted.nowMillis());
        List<ObjectNode> budgets = DisruptionBudgets.of(reader.objects(), pod);
        // Check the other budgets first, so that a rejection by one budget leaves no entry in another.
        budgets.stream().skip(1).forEach(each -> DisruptionBudgets.charge(reader.objects(), each, pod, time));
        Function<WriteSteps, CompletableFuture<PlannedWrite>> charge =
                steps -> steps.target().old() instanceof ObjectNode budget
                        ? steps.store(DisruptionBudgets.charge(reader.objects(), budget, pod, time))
                        : CompletableFuture.completedFuture(new PlannedWrite(null, ObjectJson.object(), false, true));
        CompletableFuture<?> charged = CompletableFuture.completedFuture(pod);
        for (ObjectNode budget : budgets) {
            charged = charged.thenCompose(_ -> run(
                    ApiResource.DISRUPTION_BUDGETS, Metadata.namespace(pod), Metadata.name(budget), options, charge));
        }
        return charged;
    }

    /// Restores an object to its content at a revision. An existing object keeps its current
    /// finalizers and owners, because controllers manage those.
    public CompletableFuture<Written> restore(
            ApiResource type, String namespace, String name, long revision, WriteOptions options) {
        if (revision <= 0) {
            throw ApiStatusException.badRequest(
                    "a restore needs a revision from the object's history, such as {\"revision\": 42}");
        }
        return reader.getAt(type, namespace, name, revision)
                .thenCompose(earlier -> change(type, namespace, name, options.of(""), steps -> {
                    ObjectNode object = earlier.deepCopy();
                    ObjectNode metadata = Metadata.of(object).remove(MetadataRules.SYSTEM_FIELDS);
                    metadata.remove("managedFields");
                    if (steps.target().old() instanceof ObjectNode old) {
                        List.of("finalizers", "ownerReferences")
                                .forEach(field -> MetadataRules.copy(old.path("metadata"), field, metadata));
                    }
                    return steps.manage(steps.decode(object));
                }));
    }
}
