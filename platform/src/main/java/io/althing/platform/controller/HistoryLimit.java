package io.althing.platform.controller;

import io.althing.platform.read.ChangeFeed;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.KeyRange;
import io.althing.store.module.StateMachineModule;
import io.althing.store.watch.KeyEvent;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;

/// A controller that bounds the history of a key range. Without it, old versions could fill the
/// disk of a cluster that has no other compaction. Each time the feature has written half of the
/// limit, it compacts the store up to the previous such point. So at least the latest half of the
/// limit stays readable.
///
/// A compaction affects all keyspaces. A new leader starts counting at zero, and its first
/// compaction also removes the history that it did not count.
public final class HistoryLimit implements Controller, ChangeFeed.Listener {
    private static final System.Logger LOG = System.getLogger(HistoryLimit.class.getName());

    /// The estimated overhead of one stored change, in addition to its key and value.
    private static final int CHANGE_BYTES = 64;

    private final String name;
    private final ControllerContext context;
    private final ToLongFunction<ControllerContext> bytesMax;
    private long bytes;

    /// A mark is set each time another half of the size limit has been written. This field and
    /// `laterMark` hold the revisions of the last two marks. The store is compacted up to the
    /// earlier mark.
    private long earlierMark;

    private long laterMark;

    private HistoryLimit(String name, ControllerContext context, ToLongFunction<ControllerContext> bytesMax) {
        this.name = name;
        this.context = context;
        this.bytesMax = bytesMax;
    }

    /// Declares a controller that bounds the history of `range`.
    ///
    /// @param bytesMax returns the limit in bytes, or 0 for no limit. It is called only after a
    ///     change in the range
    public static ControllerSpec of(
            String name, StateMachineModule stateMachine, KeyRange range, ToLongFunction<ControllerContext> bytesMax) {
        return new ControllerSpec(name, ControllerSpec.Placement.LEADER_PROPOSING, context -> {
            var limit = new HistoryLimit(name, context, bytesMax);
            context.follow(stateMachine, range, context.member().store().revision() + 1, limit);
            return limit;
        });
    }

    @Override
    public void changed(List<KeyEvent> events) {
        long half = bytesMax.applyAsLong(context) / 2;
        for (KeyEvent each : events) {
            bytes += CHANGE_BYTES
                    + each.pair().key().length()
                    + each.pair().value().length();
        }
        if (half > 0 && bytes >= half) {
            bytes = 0;
            earlierMark = laterMark;
            laterMark = events.getLast().pair().modRevision();
            context.wake();
        }
    }

    @Override
    public long restart() {
        return context.member().store().revision();
    }

    @Override
    public long waitMillis(long nowMillis) {
        return earlierMark > Math.max(0, context.member().store().compactedRevision()) ? 0 : IDLE;
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        var compact = new Command.Compact(earlierMark);
        return context.<CommandResult>call(reply -> context.member().write(compact, reply))
                .thenApply(result -> {
                    if (result instanceof CommandResult.Compacted) {
                        LOG.log(
                                System.Logger.Level.INFO,
                                "event=auto-compaction revision={0} outcome=done controller={1}",
                                Long.toString(compact.revision()),
                                name);
                    }
                    return IDLE;
                });
    }
}
