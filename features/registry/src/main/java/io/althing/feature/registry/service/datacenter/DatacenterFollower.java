package io.althing.feature.registry.service.datacenter;

import io.althing.api.v1.InstanceId;
import io.althing.api.v1.ReadRegistryRequest;
import io.althing.api.v1.ReadRegistryResponse;
import io.althing.feature.registry.state.HistoryMark;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.datacenter.CopyComparison;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.DatacentersModule;
import io.althing.feature.registry.state.datacenter.RegistryExport;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Keeps the copy of one other data centre's registry equal to its source, while this member is the
/// leader. It first reads the source's complete list, page by page, and then polls for changes.
///
/// The stored [Datacenter] records which revision of the source the copy has, so the next leader
/// continues from there.
final class DatacenterFollower {
    /// How long the other cluster waits for changes before it responds that there are none.
    static final Duration WAIT = Duration.ofSeconds(5);

    private static final System.Logger LOG = System.getLogger(DatacenterFollower.class.getName());

    /// While nothing changes, a log entry confirms at this interval that the copy is still current.
    private static final long CONFIRMATION_MILLIS = 10_000;

    /// The pause after a change, so that changes in quick succession share one log entry.
    private static final long CHANGES_PAUSE_MILLIS = 100;

    private static final String WENT_BACK = Datacenter.STOPPED + "its source has gone back in time";

    private static final long RETRY_MILLIS = 1_000;
    private static final long STOPPED_MILLIS = 10_000;
    private static final long PROBLEM_MILLIS = 60_000;
    private static final int PROBLEM_LENGTH_MAX = 500;

    private final String name;
    private final ControllerContext context;
    private final Source source;
    private final CopyWriter writer;
    private final Predicate<String> mayReplace;

    /// The progress of reading the complete list; null while only changes are read.
    private @Nullable PartialList list;

    /// The revision of the source's users and roles when this member last read the complete list.
    /// It is sent with each request, so that the source responds with a new list after its
    /// permissions have changed.
    private long permissions;

    private long problemMillis;

    /// Reads from the other cluster.
    @FunctionalInterface
    interface Source {
        CompletionStage<ReadRegistryResponse> read(ReadRegistryRequest request);
    }

    private record Reading(ReadRegistryResponse response, List<RegistryOperation> entries, long tookNanos) {}

    /// The progress of reading the source's complete list.
    ///
    /// @param cluster the id of the cluster that sent the first page
    /// @param revision the source's revision at the first page
    /// @param beginMillis the time at which the first page was current
    private record PartialList(
            long cluster,
            long revision,
            long permissions,
            long beginMillis,
            InstanceId next,
            CopyComparison comparison) {}

    /// @param name the name of the other data centre
    /// @param mayReplace see [RemoteRegistries#mayReplace]
    DatacenterFollower(String name, ControllerContext context, Source source, Predicate<String> mayReplace) {
        this.mayReplace = mayReplace;
        this.name = name;
        this.context = context;
        this.source = source;
        this.writer = new CopyWriter(context);
    }

    /// Reads once from the other cluster, which may take seconds, and writes the changes to the
    /// copy.
    ///
    /// @return the delay in milliseconds after which to call this method again
    CompletionStage<Long> step() {
        Registered<Datacenter> known = writer.find(name);
        long beginNanos = context.nanoTime();
        return context.await(source.read(request(known.value())))
                .thenCompose(response -> {
                    long tookNanos = context.nanoTime() - beginNanos;
                    return context.offload(() -> new Reading(response, entries(response), tookNanos));
                })
                .handle((reading, failure) -> failure == null ? follow(known, reading) : failed(known, failure))
                .thenCompose(Function.identity())
                .exceptionallyCompose(this::reportIfOutOfSpace);
    }

    private CompletionStage<Long> follow(Registered<Datacenter> known, Reading reading) {
        Datacenter before = known.value();
        ReadRegistryResponse response = reading.response();
        String copy = name + "@" + before.revision();
        if (whyStopped(before, response) instanceof String why && !mayReplace.test(copy)) {
            return report(
                    known,
                    "datacenter_copy_stopped",
                    why + ", and may lack services that exist only here. "
                            + (why.equals(WENT_BACK) ? "To go on," : "Bring back the true source, or")
                            + " give up the copy: restart the members with --replace-datacenter-copies=" + copy);
        }
        List<RegistryOperation> entries = reading.entries();
        long tookMicros = TimeUnit.NANOSECONDS.toMicros(reading.tookNanos());
        long roundTripMicros = Math.max(1, tookMicros - TimeUnit.MILLISECONDS.toMicros(response.getWaitedMillis()));
        long currentMillis = context.dateMillis() - TimeUnit.MICROSECONDS.toMillis(roundTripMicros);
        // Prefer the round trip of an empty response: a large one takes longer regardless of the distance.
        Datacenter reached = new Datacenter(
                name,
                response.getCluster(),
                response.getRevision(),
                currentMillis,
                entries.isEmpty() || before.roundTripMicros() == 0 ? roundTripMicros : before.roundTripMicros(),
                "",
                markOf(response));
        return response.getIsList() ? addPage(known, reached, entries, response) : apply(known, reached, entries);
    }

    private @Nullable HistoryMark markOf(ReadRegistryResponse response) {
        boolean canStore = context.read(DatacentersModule.MACHINE, keys -> keys.featureLevel() >= FeatureLevel.SECOND);
        return canStore && response.hasMark()
                ? new HistoryMark(
                        response.getMark().getEpochMillis(), response.getMark().getRevision())
                : null;
    }

    /// Returns null if the source continues the copy. A source that was seen at a lower revision stays
    /// refused, because it writes other changes at the same revisions.
    private static @Nullable String whyStopped(Datacenter before, ReadRegistryResponse response) {
        boolean isSame = response.getCluster() == before.cluster();
        boolean lacksChanges = response.getRevision() < before.revision() || response.getLacksKnownMark();
        if (before.problem().startsWith(WENT_BACK) || (isSame && lacksChanges)) {
            return WENT_BACK;
        }
        boolean isSuccessor = response.getPredecessor() == before.cluster();
        return isSame || isSuccessor || !before.hasCopy()
                ? null
                : Datacenter.STOPPED + "its source is another cluster now";
    }

    private ReadRegistryRequest request(Datacenter before) {
        var request = ReadRegistryRequest.newBuilder();
        if (before.mark() instanceof HistoryMark(long epochMillis, long revision)) {
            request.getKnownMarkBuilder().setEpochMillis(epochMillis).setRevision(revision);
        }
        PartialList partial = list;
        return partial == null
                ? request.setKnownCluster(before.cluster())
                        .setKnownRevision(before.isStopped() ? 0 : before.revision())
                        .setKnownPermissions(permissions)
                        .setWaitMillis(WAIT.toMillis())
                        .build()
                : request.setKnownCluster(partial.cluster())
                        .setKnownRevision(partial.revision())
                        .setAfter(partial.next())
                        .build();
    }

    /// Checks that a response comes from the expected data centre, and decodes its operations.
    ///
    /// @throws IllegalArgumentException with a message that says what the operator must change
    private List<RegistryOperation> entries(ReadRegistryResponse response) {
        if (response.getCluster() == context.member().status().clusterId()) {
            throw new IllegalArgumentException(
                    "the endpoints belong to this cluster itself: put those of the other data"
                            + " centre into --follow-datacenters");
        }
        if (!response.getDatacenter().equals(name)) {
            throw new IllegalArgumentException("the cluster there is the data centre " + response.getDatacenter()
                    + ": start its members with --datacenter " + name + ", or follow it by its name");
        }
        return RegistryExport.decode(Bytes.wrap(response.getOperations().toByteArray()));
    }

    private CompletionStage<Long> failed(Registered<Datacenter> known, Throwable failure) {
        // Unwrap the failure, which the intermediate stages have wrapped.
        Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
        return report(known, "datacenter_unreachable", String.valueOf(cause.getMessage()));
    }

    private CompletionStage<Long> reportIfOutOfSpace(Throwable failure) {
        if (!(failure.getCause() instanceof RequestException error) || !RequestErrors.isOutOfSpace(error)) {
            return CompletableFuture.failedFuture(failure);
        }
        String problem = "this cluster has no space for the copy (feature `datacenters`): " + error.getMessage();
        return report(writer.find(name), "datacenter_copy_full", problem);
    }

    /// Logs and stores why the copy is not current, at most once in [#PROBLEM_MILLIS].
    private CompletionStage<Long> report(Registered<Datacenter> known, String event, String problem) {
        Datacenter before = known.value();
        long now = context.nowMillis();
        boolean isStop = problem.startsWith(Datacenter.STOPPED);
        boolean isRecent = !before.problem().isEmpty() && now - problemMillis <= PROBLEM_MILLIS;
        // A stop is stored at once, and no lesser problem replaces it.
        if (isStop ? problem.equals(before.problem()) : isRecent || before.isStopped()) {
            return Controller.next(before.isStopped() ? STOPPED_MILLIS : RETRY_MILLIS);
        }
        problemMillis = now;
        LOG.log(System.Logger.Level.WARNING, "event={0} datacenter={1} problem=\"{2}\"", event, name, problem);
        String text = problem.substring(0, Math.min(problem.length(), PROBLEM_LENGTH_MAX));
        return writer.write(known, before.withProblem(text), List.of()).thenApply(_ -> RETRY_MILLIS);
    }

    private CompletionStage<Long> addPage(
            Registered<Datacenter> known,
            Datacenter reached,
            List<RegistryOperation> entries,
            ReadRegistryResponse response) {
        var begun = Objects.requireNonNullElseGet(
                list,
                () -> new PartialList(
                        reached.cluster(),
                        reached.revision(),
                        response.getPermissions(),
                        reached.currentMillis(),
                        InstanceId.getDefaultInstance(),
                        new CopyComparison()));
        // Unless this page is written successfully, the list starts again from the beginning.
        list = null;
        if (begun.cluster() != response.getCluster()) {
            // Another cluster responds now, and this page is from the middle of its list. Start again.
            return Controller.next(0);
        }
        boolean isLast = !response.hasNext();
        Datacenter after = isLast
                ? new Datacenter(
                        name, begun.cluster(), begun.revision(), begun.beginMillis(), reached.roundTripMicros(), "")
                : known.value();
        return writer.compare(name, copy -> {
                    List<RegistryOperation> changes =
                            new ArrayList<>(begun.comparison().changes(copy, entries));
                    if (isLast) {
                        changes.addAll(begun.comparison().deletions(copy));
                    }
                    return changes;
                })
                .thenCompose(changes ->
                        writeIf(isLast || !changes.isEmpty(), known, after.withMark(reached.mark()), changes))
                .thenApply(isWritten -> isWritten ? continueAfter(begun, response) : RETRY_MILLIS);
    }

    private long continueAfter(PartialList begun, ReadRegistryResponse page) {
        if (page.hasNext()) {
            list = new PartialList(
                    begun.cluster(),
                    begun.revision(),
                    begun.permissions(),
                    begun.beginMillis(),
                    page.getNext(),
                    begun.comparison());
        } else {
            permissions = begun.permissions();
            LOG.log(
                    System.Logger.Level.INFO,
                    "event=datacenter_copied datacenter={0} revision={1}",
                    name,
                    Long.toString(begun.revision()));
        }
        return 0;
    }

    private CompletionStage<Long> apply(
            Registered<Datacenter> known, Datacenter reached, List<RegistryOperation> entries) {
        Datacenter before = known.value();
        boolean isConfirmationDue = !before.problem().isEmpty()
                // Use the absolute difference, because the previous leader's clock may have been ahead.
                || Math.abs(reached.currentMillis() - before.currentMillis()) >= CONFIRMATION_MILLIS;
        // The source may have changed only data that is not copied. It then responds at once to every request,
        // until a later revision is stored in the copy. The pause prevents a busy loop.
        long pauseMillis = entries.isEmpty() && reached.revision() == before.revision() ? 0 : CHANGES_PAUSE_MILLIS;
        return writer.compare(name, copy -> new CopyComparison().changes(copy, entries))
                .thenCompose(changes -> writeIf(isConfirmationDue || !changes.isEmpty(), known, reached, changes))
                .thenApply(isWritten -> isWritten ? pauseMillis : RETRY_MILLIS);
    }

    private CompletionStage<Boolean> writeIf(
            boolean isNews, Registered<Datacenter> known, Datacenter after, List<RegistryOperation> changes) {
        return isNews ? writer.write(known, after, changes) : CompletableFuture.completedFuture(true);
    }
}
