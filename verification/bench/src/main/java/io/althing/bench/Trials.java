package io.althing.bench;

import io.althing.bench.coordination.LeaseExpiryTrial;
import io.althing.bench.coordination.LeaseTrial;
import io.althing.bench.coordination.LockTrial;
import io.althing.bench.coordination.SessionStormTrial;
import io.althing.bench.coordination.SessionTrial;
import io.althing.bench.message.ConsumerModelTrial;
import io.althing.bench.message.DelayedMessageTrial;
import io.althing.bench.message.FloodTrial;
import io.althing.bench.message.MessageTrial;
import io.althing.bench.message.OneProducerTrial;
import io.althing.bench.message.StalledConsumerTrial;
import io.althing.bench.message.StepTrial;
import io.althing.bench.sizing.SizingTrial;
import io.althing.bench.subscription.ConfigReleaseTrial;
import io.althing.bench.subscription.DeadInstanceTrial;
import io.althing.bench.subscription.OutageTrial;
import io.althing.bench.subscription.RegistryTrial;
import io.althing.bench.subscription.RollingRestartTrial;
import io.althing.bench.transaction.TccTrial;
import io.althing.bench.trial.FailoverTrial;
import io.althing.bench.trial.GrowthTrial;
import io.althing.bench.trial.LargeRangeTrial;
import io.althing.bench.trial.NewMemberTrial;
import io.althing.bench.trial.StartupTrial;
import io.althing.bench.trial.Trial;
import io.althing.bench.watch.KubernetesTrial;
import io.althing.bench.watch.NodeWatchTrial;
import io.althing.bench.watch.WatchCatchUpTrial;
import io.althing.bench.watch.WatchCreationTrial;
import io.althing.bench.watch.WatchFanOutTrial;
import io.althing.bench.watch.WatchPerKeyTrial;
import java.util.List;
import java.util.stream.Collectors;

/// The list of all trials.
public final class Trials {
    private static final List<Trial> ALL = List.of(
            new StartupTrial(),
            new GrowthTrial(),
            new SizingTrial(),
            new WatchCreationTrial(),
            new WatchFanOutTrial(),
            new WatchPerKeyTrial(),
            new WatchCatchUpTrial(),
            new KubernetesTrial(),
            new LeaseTrial(),
            new LeaseExpiryTrial(),
            new LockTrial(false),
            new LockTrial(true),
            new SessionTrial(),
            new SessionStormTrial(),
            new NodeWatchTrial(true),
            new NodeWatchTrial(false),
            new MessageTrial(),
            new ConsumerModelTrial(),
            new StalledConsumerTrial(),
            new DelayedMessageTrial(),
            new FloodTrial(),
            new TccTrial(),
            new ConfigReleaseTrial(),
            new RegistryTrial(),
            new DeadInstanceTrial(),
            new RollingRestartTrial(),
            new OutageTrial(),
            new FailoverTrial(),
            new NewMemberTrial(),
            new LargeRangeTrial(),
            new OneProducerTrial(),
            new StepTrial());

    private Trials() {}

    public static List<Trial> all() {
        return ALL;
    }

    public static String labels() {
        return ALL.stream().map(Trial::label).collect(Collectors.joining(", "));
    }

    /// Returns the trial with the given name.
    ///
    /// @throws IllegalArgumentException if the name is unknown
    public static Trial of(String word) {
        return ALL.stream()
                .filter(each -> each.label().equals(word))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalArgumentException("unknown trial " + word + "; known trials: " + labels()));
    }
}
