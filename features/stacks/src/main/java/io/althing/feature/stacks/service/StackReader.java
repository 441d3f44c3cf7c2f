package io.althing.feature.stacks.service;

import static io.althing.feature.stacks.state.StackTables.DRIFTS;
import static io.althing.feature.stacks.state.StackTables.JOURNAL;
import static io.althing.feature.stacks.state.StackTables.PLANS;
import static io.althing.feature.stacks.state.StackTables.RUNS;
import static io.althing.feature.stacks.state.StackTables.STEPS;
import static io.althing.feature.stacks.state.StackTables.TEXTS;
import static io.althing.feature.stacks.state.StackTables.VERSIONS;

import com.google.protobuf.ByteString;
import io.althing.api.v1.CompareStatesRequest;
import io.althing.api.v1.GetRunRequest;
import io.althing.api.v1.JournalRecords;
import io.althing.api.v1.ReadStateRequest;
import io.althing.api.v1.StackDrift;
import io.althing.api.v1.StackPlan;
import io.althing.api.v1.StackRunPage;
import io.althing.api.v1.StateChunk;
import io.althing.api.v1.StateDifferences;
import io.althing.feature.stacks.state.StackChange;
import io.althing.feature.stacks.state.StackTables;
import io.althing.feature.stacks.state.StackTables.Content;
import io.althing.feature.stacks.state.StackTables.Entry;
import io.althing.feature.stacks.state.StackTables.Sealed;
import io.althing.feature.stacks.state.StackTables.TextKey;
import io.althing.feature.stacks.state.StackTables.Version;
import io.althing.platform.state.Refusal;
import io.althing.store.auth.Caller;
import io.althing.store.module.KeyspaceView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Serves the reads of the native API that return encrypted or compressed data. Each method first
/// reads the rows, and then decrypts them on another thread.
record StackReader(StackStore store, Caller caller, String name) {
    static final String JOURNAL_PLACE = "journal";

    /// A page ends as soon as its elements reach this size.
    private static final int PAGE_BYTES = 1 << 20;

    private record WithText<B>(B builder, @Nullable Sealed text) {}

    private <T> CompletableFuture<T> read(Function<KeyspaceView, T> read) {
        return store.read(caller, name, read);
    }

    CompletableFuture<StateChunk> chunk(ReadStateRequest request) {
        record Found(long number, @Nullable Version version) {}
        return read(keys -> {
                    long number =
                            request.getVersion() == 0 ? StackTables.newest(VERSIONS, keys, name) : request.getVersion();
                    return new Found(number, number == 0 ? null : StackStore.versionOf(keys, name, number));
                })
                .thenCompose(found -> found.version instanceof Version version
                        ? store.chunk(caller, name, version.content(), request.getChunk())
                                .thenApply(data -> StateChunk.newBuilder()
                                        .setVersion(StackMessages.version(found.number, version))
                                        .setData(ByteString.copyFrom(data))
                                        .build())
                        : CompletableFuture.completedFuture(StateChunk.getDefaultInstance()));
    }

    CompletableFuture<StateDifferences> compare(CompareStatesRequest request) {
        record Pair(long from, @Nullable Content before, long to, Content after) {}
        return read(keys -> {
                    Content after =
                            StackStore.versionOf(keys, name, request.getTo()).content();
                    long to = request.getTo() == 0 ? StackTables.newest(VERSIONS, keys, name) : request.getTo();
                    var previous =
                            VERSIONS.where(name).after(Entry.of(name, to)).first(keys);
                    long from = request.getFrom() != 0 || previous == null
                            ? request.getFrom()
                            : previous.key().number();
                    return new Pair(
                            from,
                            from == 0
                                    ? null
                                    : StackStore.versionOf(keys, name, from).content(),
                            to,
                            after);
                })
                .thenCompose(pair -> store.compare(caller, name, pair.before, pair.after)
                        .thenApply(text -> StateDifferences.newBuilder()
                                .setFrom(pair.from)
                                .setTo(pair.to)
                                .setText(text)
                                .build()));
    }

    CompletableFuture<JournalRecords> journal(int offset) {
        return read(keys -> {
                    List<Sealed> page = new ArrayList<>();
                    var rows = JOURNAL.where(name).from(name, offset).scan(keys).iterator();
                    for (long bytes = 0;
                            rows.hasNext() && bytes < PAGE_BYTES && page.size() < StackChange.BATCH_MAX; ) {
                        page.add(rows.next().value());
                        bytes += page.getLast().bytes().length();
                    }
                    return page;
                })
                .thenCompose(page -> store.run(caller, () -> {
                    var response = JournalRecords.newBuilder();
                    long bytes = 0;
                    for (int i = 0; i < page.size() && bytes < PAGE_BYTES; i++) {
                        byte[] record = store.open(name, JOURNAL_PLACE, page.get(i));
                        response.addRecords(ByteString.copyFrom(record));
                        bytes += record.length;
                    }
                    return response.build();
                }));
    }

    CompletableFuture<StackRunPage> run(GetRunRequest request) {
        return withText(
                TextKey.Owner.RUN, (page, text) -> page.setPlanText(text).build(), keys -> {
                    long number = request.getNumber() == 0 ? StackTables.newest(RUNS, keys, name) : request.getNumber();
                    var key = Entry.of(name, number);
                    var run = require(RUNS.get(keys, key), request.getNumber() == 0 ? "run" : "run " + number);
                    var page = StackRunPage.newBuilder().setRun(StackMessages.run(keys, key, run));
                    var steps = STEPS.where(name, number);
                    // The page token is `>` plus the id of the last step, because an id can be empty.
                    var rest = request.getPage().isEmpty()
                            ? steps
                            : steps.after(name, number, request.getPage().substring(1));
                    var rows = rest.scan(keys).iterator();
                    for (long bytes = 0;
                            rows.hasNext() && bytes < PAGE_BYTES && page.getStepsCount() < StackChange.BATCH_MAX; ) {
                        var row = rows.next();
                        var step = StackMessages.step(row.key().id(), row.value());
                        page.addSteps(step).setNextPage(rows.hasNext() ? ">" + step.getId() : "");
                        bytes += step.getSerializedSize();
                    }
                    return new WithText<>(
                            page, request.getWithPlanText() ? text(keys, TextKey.Owner.RUN, number) : null);
                });
    }

    CompletableFuture<StackPlan> plan(long number) {
        return withText(
                TextKey.Owner.PLAN,
                (plan, text) -> plan.setText(text).build(),
                keys -> new WithText<>(
                        StackMessages.plan(number, require(PLANS.get(keys, Entry.of(name, number)), "plan " + number)),
                        text(keys, TextKey.Owner.PLAN, number)));
    }

    CompletableFuture<StackDrift> drift() {
        return withText(
                TextKey.Owner.DRIFT,
                (drift, text) -> drift.setText(text).build(),
                keys -> new WithText<>(
                        StackMessages.drift(
                                require(DRIFTS.get(keys, name), "check for drift: start an agent with --stack")),
                        text(keys, TextKey.Owner.DRIFT, 0)));
    }

    private @Nullable Sealed text(KeyspaceView keys, TextKey.Owner owner, long number) {
        return TEXTS.get(keys, new TextKey(name, owner, number));
    }

    private <B, T> CompletableFuture<T> withText(
            TextKey.Owner owner, BiFunction<B, String, T> finish, Function<KeyspaceView, WithText<B>> read) {
        return read(read)
                .thenCompose(found -> found.text instanceof Sealed sealed
                        ? store.run(
                                caller,
                                () -> finish.apply(
                                        found.builder,
                                        new String(store.open(name, owner.name(), sealed), StandardCharsets.UTF_8)))
                        : CompletableFuture.completedFuture(finish.apply(found.builder, "")));
    }

    private <T> T require(@Nullable T value, String what) {
        if (value == null) {
            throw Refusal.Kind.NOT_FOUND.because("the stack " + name + " has no " + what);
        }
        return value;
    }
}
