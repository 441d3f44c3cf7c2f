package io.althing.client.suite;

import io.althing.client.Althing;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ConfigOptions;
import io.althing.client.config.ConfigParser;
import io.althing.client.config.ConfigView;
import io.althing.client.error.ConflictException;
import io.althing.client.keys.KeyTransaction;
import io.althing.client.keys.TransactOptions;
import io.althing.client.kv.Keys;
import io.althing.client.messaging.ConsumerOptions;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.transaction.Call;
import io.althing.client.transaction.Reply;
import io.althing.client.watch.Watch;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;

/// The command `script` of the [JavaDriver]: runs [scripts][Script] in each kind of callback.
record JavaScripts(Althing althing, String handle, String name, Path folder) {
    static final String CALLBACKS =
            "consume process stream participate parse config-listener watch decoder informer-listener service-listener";
    static final String ENDINGS = "exception checked error out-of-memory stack-overflow=StackOverflowError interrupted"
            + " interrupt-flag conflict unprintable=UnprintableException";

    AutoCloseable start(String callback, int concurrency, Duration processingTime) {
        var consumer = ConsumerOptions.of(name).concurrency(concurrency).processingTime(processingTime);
        return switch (callback) {
            case "consume" -> althing.topic(name).subscribe(consumer, this::consume);
            case "process" -> althing.process(name, consumer, TransactOptions.defaults(), this::process);
            case "stream" -> stream(consumer);
            case "participate" -> althing.transactions().participate(name, concurrency, this::participate);
            case "parse" -> follow(file -> run(file.text()));
            case "config-listener" -> {
                var view = follow(ConfigParser.text());
                view.onChange(change -> run(change.now()));
                yield view;
            }
            case "watch" ->
                althing.watches()
                        .watch(
                                Watch.prefix(name + "/").since(revisionOfKey()),
                                events -> events.forEach(
                                        each -> run(each.entry().value().utf8())));
            case "decoder" ->
                althing.informer(Keys.prefix(name + "/"), key -> run(key.value().utf8()));
            case "informer-listener" -> {
                var informer = althing.informer(
                        Keys.prefix(name + "/"), key -> key.value().utf8());
                informer.listen((_, _, now) -> now.ifPresent(this::run));
                yield informer;
            }
            case "service-listener" -> discover();
            default -> throw new IllegalArgumentException("unknown callback " + callback);
        };
    }

    private long revisionOfKey() {
        return althing.kv().get(name + "/key").await().orElseThrow().modRevision();
    }

    private ConfigView<String> follow(ConfigParser<String> parser) {
        var options = ConfigOptions.defaults().client(name).snapshots(folder, "");
        return althing.configs().subscribe(ConfigName.of(name, "settings"), parser, options);
    }

    /// Runs the host name of each new instance as a script.
    private AutoCloseable discover() {
        Set<String> known = ConcurrentHashMap.newKeySet();
        var view = althing.services().subscribe(name).started().await();
        view.onChange(all -> all.stream().filter(each -> known.add(each.host())).forEach(each -> run(each.host())));
        return view;
    }

    private AutoCloseable stream(ConsumerOptions options) {
        var subscription = new CompletableFuture<Flow.Subscription>();
        althing.topic(name).stream(options).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription started) {
                subscription.complete(started);
                started.request(options.concurrency());
            }

            @Override
            public void onNext(ReceivedMessage message) {
                subscription.join().request(1);
                consume(message);
            }

            @Override
            public void onError(Throwable failure) {
                JavaDriver.event(handle, "error", failure);
            }

            @Override
            public void onComplete() {}
        });
        return subscription.join()::cancel;
    }

    private void consume(ReceivedMessage message) {
        end(begin(message.text(), message.attempt()));
    }

    private void process(ReceivedMessage message, KeyTransaction step) {
        Script script = begin(message.text(), message.attempt());
        JavaDriver.add(step, name + "/count/" + script.id(), 1);
        end(script);
    }

    private Reply participate(Call call) {
        Script script = begin(call.action(), call.attempt());
        end(call.attempt() == 1 ? script : Script.good(script.id()).after(script.gate()));
        return Reply.done();
    }

    private String run(String text) {
        end(begin(text, 1));
        return text;
    }

    private Script begin(String text, int attempt) {
        JavaDriver.event(handle, "begin", text, attempt);
        return Script.parse(text);
    }

    private void end(Script script) {
        Polling.await("the gate is open", Duration.ofMinutes(10), () -> Files.exists(folder.resolve(script.gate())));
        String id = script.id();
        switch (script.ending()) {
            case "return" -> {}
            case "crash" -> Runtime.getRuntime().halt(1);
            case "exception" -> throw new IllegalStateException(id);
            case "checked" -> throwUndeclared(new IOException(id));
            case "error" -> throw new NoClassDefFoundError(id);
            case "out-of-memory" -> throw new OutOfMemoryError(id);
            case "stack-overflow" -> throw new StackOverflowError();
            case "interrupted" -> throwUndeclared(new InterruptedException(id));
            case "interrupt-flag" -> {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(id);
            }
            // The SDK must not mistake this for a conflict of the step, which costs no attempt.
            case "conflict" -> throw new ConflictException(id, null);
            case "unprintable" -> throw new UnprintableException();
            default -> throw new IllegalArgumentException("unknown ending " + script.ending());
        }
    }

    /// Throws a checked exception without declaring it, as code in Kotlin can.
    @SuppressWarnings("unchecked") // The cast is erased, which is the purpose of this method.
    private static <X extends Throwable> void throwUndeclared(Throwable failure) throws X {
        throw (X) failure;
    }

    private static final class UnprintableException extends RuntimeException {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new UnsupportedOperationException("this exception has no text");
        }
    }
}
