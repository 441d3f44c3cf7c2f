package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.ANSWERED;
import static io.althing.feature.messaging.state.entry.MessagingTables.RECEIPTS;

import io.althing.feature.messaging.state.MessagingOperation.Publish;
import io.althing.feature.messaging.state.MessagingResponse.Published;
import io.althing.feature.messaging.state.MessagingResponse.Result;
import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingTables.Receipt;
import io.althing.feature.messaging.state.entry.MessagingTables.RequestKey;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.RequestIdentity;
import io.althing.feature.messaging.state.model.RequestIdentity.Sequence;
import io.althing.platform.state.Refusal;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Applies a numbered request only once. A *receipt* stores the digest and the response of a
/// request. It is deleted after its time, or when its producer declares that it has the response,
/// but never because of a count.
///
/// The response to a repetition counts as a refusal. The store therefore skips all other parts of
/// the same commit, such as its keys.
record NumberedRequests(Workspace keys) {
    @Limit(
            of = "time for which a repeated request of a producer is recognised",
            per = Limit.Per.OWNER,
            unit = Limit.Unit.MILLISECONDS,
            beyond = "it can take effect again")
    static final long KEPT_MILLIS = 3_600_000;

    /// The maximum number of receipts that one request or task examines in order to delete them.
    private static final int EXAMINED_MAX = 200;

    private static final Published NOTHING = new Published(List.of(), 0, 0, false);

    /// Executes a request and stores its receipts, or returns the response to its first attempt.
    MessagingResponse once(MessagingRequest request, Supplier<List<Result>> execute) {
        RequestIdentity identity = Objects.requireNonNullElseGet(request.identity(), () -> identityOf(request));
        for (Sequence number : identity.numbers()) {
            if (firstResponse(number, identity.digest()) instanceof MessagingResponse first) {
                return first;
            }
        }
        identity.numbers().forEach(this::requireUnanswered);
        List<Result> results = execute.get();
        var published = results.size() == 1 && results.getFirst() instanceof Published only ? only : NOTHING;
        for (Sequence number : identity.numbers()) {
            var receipt = new Receipt(
                    identity.digest(),
                    keys.timeAfter(KEPT_MILLIS),
                    published.positions(),
                    published.scheduled(),
                    published.deliverAtMillis());
            RECEIPTS.put(keys, new RequestKey(number.producer(), number.sequence()), receipt);
            deleteAnswered(number);
        }
        return new MessagingResponse(keys.revision(), results, false);
    }

    /// Returns the identity of a request that has only the numbers in its messages. Members send
    /// such requests for transactions, and for clients until they have seen the feature level rise.
    private static RequestIdentity identityOf(MessagingRequest request) {
        return new RequestIdentity(
                0,
                request.operations().stream()
                        .<Sequence>mapMulti((operation, numbers) -> {
                            if (operation instanceof Publish publish
                                    && !publish.producer().isEmpty()) {
                                numbers.accept(new Sequence(publish.producer(), publish.sequence(), 0));
                            }
                        })
                        .toList());
    }

    private @Nullable MessagingResponse firstResponse(Sequence number, long digest) {
        var row = RECEIPTS.row(keys, new RequestKey(number.producer(), number.sequence()));
        if (row == null) {
            // The first attempt may be from the time before the feature level rose.
            var earlier = new ProducerWindows(keys).firstResponse(number.producer(), number.sequence());
            return earlier == null ? null : new MessagingResponse(0, List.of(earlier), true);
        }
        Receipt receipt = row.value();
        boolean isComparable = digest != 0 && receipt.digest() != 0;
        if (isComparable && receipt.digest() != digest) {
            throw MessagingRefusal.numberUsed("request " + number.sequence() + " of this producer had other content");
        }
        var first = new Published(receipt.positions(), receipt.scheduled(), receipt.deliverAtMillis(), true);
        return new MessagingResponse(isComparable ? row.modRevision() : 0, List.of(first), true);
    }

    private void requireUnanswered(Sequence number) {
        if (ANSWERED.get(keys, number.producer()) instanceof Long below && number.sequence() < below) {
            throw Refusal.Kind.OUT_OF_RANGE.because("this producer has declared its requests below " + below
                    + " as answered, so request " + number.sequence() + " was not applied now: use a greater number");
        }
    }

    private void deleteAnswered(Sequence number) {
        Long below = ANSWERED.get(keys, number.producer());
        if (below == null) {
            new DueTask.ForgetReceipts(number.producer(), 0).runAt(keys.timeAfter(KEPT_MILLIS), keys);
        }
        if (below == null || below < number.answeredBelow()) {
            ANSWERED.put(keys, number.producer(), number.answeredBelow());
            RECEIPTS.where(number.producer())
                    .before(number.producer(), number.answeredBelow())
                    .delete(keys, EXAMINED_MAX);
        }
    }

    /// Deletes some of a producer's receipts whose time is over. One timer goes through all receipts
    /// of a producer once an hour, which is cheaper than a timer for each request.
    ///
    /// @return the number of rows examined
    int forget(DueTask.ForgetReceipts task) {
        String producer = task.producer();
        var rows = RECEIPTS.where(producer).from(producer, task.fromSequence()).rows(keys, EXAMINED_MAX);
        rows.stream()
                .filter(row -> row.value().forgetMillis() <= keys.timeMillis())
                .forEach(row -> RECEIPTS.delete(keys, row.key()));
        if (rows.size() == EXAMINED_MAX) {
            new DueTask.ForgetReceipts(producer, rows.getLast().key().sequence()).runAt(keys.timeMillis(), keys);
        } else if (RECEIPTS.where(producer).isEmpty(keys)) {
            ANSWERED.delete(keys, producer);
        } else {
            new DueTask.ForgetReceipts(producer, 0).runAt(keys.timeAfter(KEPT_MILLIS), keys);
        }
        return 1 + rows.size();
    }
}
