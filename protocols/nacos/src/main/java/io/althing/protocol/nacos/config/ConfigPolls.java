package io.althing.protocol.nacos.config;

import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.Subscription;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.auth.Caller;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Lets clients with HTTP wait until one of their files has another MD5 sum.
public final class ConfigPolls {
    private final ProtocolContext context;
    private final NacosConfigs configs;
    private final WaitingCallMetrics metrics = new WaitingCallMetrics();

    /// A file as a client has it.
    ///
    /// @param name stands for it in the response
    /// @param md5 empty if the client knows that there is no such file
    public record Known(String name, NamespaceId id, String md5) {}

    private record Compared(Known file, boolean isChanged, long revision) {}

    public ConfigPolls(ProtocolContext context, NacosConfigs configs) {
        this.context = context;
        this.configs = configs;
        context.waitingCalls().register("nacos_listener", metrics);
    }

    /// A client still hears of its other files if it may not read one of them.
    ///
    /// @param waitMillis 0 to respond at once
    /// @param response receives the names of the changed files; none after the wait
    /// @return cancel it if the client disconnects
    public <T> CompletableFuture<T> await(
            Caller caller,
            ConfigClient client,
            List<Known> files,
            long waitMillis,
            Function<List<String>, T> response) {
        List<Known> readable = files.stream()
                .filter(file -> configs.mayRead(caller, file.id()))
                .toList();
        if (readable.isEmpty()) {
            throw new RequestException(
                    ErrorKind.PERMISSION_DENIED,
                    "the user may read none of these files: it needs READ for config/"
                            + files.getFirst().id().path());
        }
        var result = new CompletableFuture<T>();
        WaitingCall<List<String>> call = context.waitingCalls().of(observer(result, response), metrics, () -> {});
        Background.logFailure(result.whenComplete((_, _) -> call.cancel()));
        List<CompletableFuture<Compared>> reads = new ArrayList<>();
        // One read confirms that this member is up to date. The others need no message to the leader.
        var first = compare(caller, client, readable.getFirst(), true);
        var last = first;
        reads.add(first);
        for (Known file : readable.subList(1, readable.size())) {
            // The reads end when the client disconnects, because nothing counts their memory from then on.
            last = last.thenComposeAsync(
                    _ -> result.isDone()
                            ? CompletableFuture.failedFuture(
                                    new RequestException(ErrorKind.CANCELLED, "the client has disconnected"))
                            : compare(caller, client, file, false),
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

    private CompletableFuture<Compared> compare(Caller caller, ConfigClient client, Known file, boolean isLatest) {
        return (isLatest ? configs.find(caller, file.id, client, "") : configs.findHere(caller, file.id, client))
                .thenApply(found -> new Compared(
                        file,
                        !found.map(NacosConfigFile::md5).orElse("").equals(file.md5),
                        found.map(NacosConfigFile::revision).orElse(0L)));
    }

    /// A change may leave the file of this client as it is, as a beta release for others does.
    private Runnable subscribe(Caller caller, ConfigClient client, List<Compared> all, WaitingCall<List<String>> call) {
        List<Subscription> subscriptions = new ArrayList<>();
        for (Compared each : all) {
            LongConsumer changed = _ -> compare(caller, client, each.file, false)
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

    private static <T> StreamObserver<List<String>> observer(
            CompletableFuture<T> result, Function<List<String>, T> response) {
        return new StreamObserver<>() {
            @Override
            public void onNext(List<String> changed) {
                result.complete(response.apply(changed));
            }

            @Override
            public void onError(Throwable cause) {
                result.completeExceptionally(cause);
            }

            @Override
            public void onCompleted() {}
        };
    }
}
