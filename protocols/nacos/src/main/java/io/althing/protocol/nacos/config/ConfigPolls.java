package io.althing.protocol.nacos.config;

import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.read.Subscription;
import io.althing.platform.waiting.FutureResponse;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.auth.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Implements long polling for HTTP clients: a request waits until the MD5 sum of one of its files
/// changes.
public final class ConfigPolls {
    private final ProtocolContext context;
    private final NacosConfigs configs;
    private final WaitingCallMetrics metrics = new WaitingCallMetrics();

    /// The version of a file that a client currently has.
    ///
    /// @param name the text that identifies the file in the response
    /// @param md5 the MD5 sum of the client's version; empty if the client believes that the file
    ///     does not exist
    public record Known(String name, NamespaceId id, String md5) {}

    private record Compared(Known file, boolean isChanged, long revision) {}

    public ConfigPolls(ProtocolContext context, NacosConfigs configs) {
        this.context = context;
        this.configs = configs;
        context.waitingCalls().register("nacos_listener", metrics);
    }

    /// Returns how many requests are waiting.
    public long waitingCount() {
        return metrics.waiting.sum();
    }

    /// Waits until one of the files differs from the client's version, or until the time is up.
    /// Files that the caller may not read are skipped, so that the client still learns of changes
    /// to the other files.
    ///
    /// @param waitMillis the longest time to wait; 0 to respond at once
    /// @param response builds the response from the names of the changed files. The list is empty
    ///     if nothing has changed in time
    /// @return the response. Cancel this future if the client disconnects
    public <T> CompletableFuture<T> await(
            Caller caller,
            ConfigClient client,
            List<Known> files,
            long waitMillis,
            RequestActivity activity,
            Function<List<String>, T> response) {
        List<Known> readable = files.stream()
                .filter(file -> configs.mayRead(caller, file.id()))
                .toList();
        if (readable.isEmpty()) {
            throw ErrorKind.PERMISSION_DENIED.because("the user may read none of these files: it needs READ for config/"
                    + files.getFirst().id().path());
        }
        var result = new CompletableFuture<T>();
        WaitingCall<List<String>> call =
                context.waitingCalls().of(new FutureResponse<>(result, response), metrics, () -> {});
        Background.logFailure(result.whenComplete((_, _) -> call.cancel()));
        List<CompletableFuture<Compared>> reads = new ArrayList<>();
        // The first read confirms that this member is up to date. The other reads are local and need no message to
        // the leader.
        var first = compare(caller, client, readable.getFirst(), true, activity);
        var last = first;
        reads.add(first);
        for (Known file : readable.subList(1, readable.size())) {
            // Stop reading when the client disconnects, because no budget accounts for the memory of the reads
            // after that.
            last = last.thenComposeAsync(
                    _ -> result.isDone()
                            ? CompletableFuture.failedFuture(ErrorKind.CANCELLED.because("the client has disconnected"))
                            : compare(caller, client, file, false, activity),
                    context.watchExecutor());
            reads.add(last);
        }
        last.thenRun(() -> {
                    var all = reads.stream().map(CompletableFuture::join).toList();
                    var changed = all.stream().filter(Compared::isChanged).toList();
                    if (!changed.isEmpty() || waitMillis == 0) {
                        call.onNext(changed.stream().map(each -> each.file.name).toList());
                    } else {
                        configs.requireWatch(caller);
                        call.setTimeout(waitMillis, () -> call.onNext(List.of()));
                        call.hold(() -> subscribe(caller, client, all, call));
                    }
                })
                .exceptionally(error -> fail(call, error));
        return result;
    }

    private static @Nullable Void fail(WaitingCall<?> call, Throwable error) {
        call.onError(error);
        return null;
    }

    private CompletableFuture<Compared> compare(
            Caller caller, ConfigClient client, Known file, boolean isLatest, RequestActivity activity) {
        return (isLatest
                        ? configs.find(caller, file.id, client, "", activity)
                        : configs.findHere(caller, file.id, client, activity))
                .thenApply(found -> new Compared(
                        file,
                        !found.map(NacosConfigFile::md5).orElse("").equals(file.md5),
                        found.map(NacosConfigFile::revision).orElse(0L)));
    }

    /// Subscribes to all files, and returns an action that unsubscribes. Each change is compared
    /// again before the call completes, because it may not affect this client. A beta release for
    /// other clients is an example.
    private Runnable subscribe(Caller caller, ConfigClient client, List<Compared> all, WaitingCall<List<String>> call) {
        List<Subscription> subscriptions = new ArrayList<>();
        for (Compared each : all) {
            LongConsumer changed = _ -> compare(caller, client, each.file, false, RequestActivity.NONE)
                    .thenAccept(now -> {
                        if (now.isChanged) {
                            call.onNext(List.of(each.file.name));
                        }
                    })
                    .exceptionally(error -> fail(call, error));
            subscriptions.add(
                    configs.access().subscribe(caller, each.file.id, client, each.revision, changed, call::onError));
        }
        return () -> subscriptions.forEach(Subscription::close);
    }
}
