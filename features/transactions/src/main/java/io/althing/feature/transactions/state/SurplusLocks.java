package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionTables.ENDED;
import static io.althing.feature.transactions.state.TransactionTables.LOCKS;

import io.althing.feature.transactions.state.TransactionTables.Timed;
import io.althing.store.module.KeyspaceView;
import io.althing.store.share.FairShares;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Says which finished transactions lose their details because there are too many row locks. If teams
/// hold the locks, only the teams with many locks lose any. A sample of the locks decides that.
///
/// @param dropsOldest whether no team holds the locks, so that the oldest transactions go first
/// @param ofLargeTeams otherwise, the transactions that go next
record SurplusLocks(boolean dropsOldest, List<Timed> ofLargeTeams) {
    private static final int SAMPLES = 64;

    static SurplusLocks of(KeyspaceView keys) {
        int locks = LOCKS.all().count(keys);
        if (locks <= TransactionsModule.LOCKS_MAX) {
            return new SurplusLocks(false, List.of());
        }
        var reader = new TransactionReader(keys);
        var byTeam = new TreeMap<String, List<Timed>>();
        for (int i = 0; i < SAMPLES && reader.keepsOutcomes(); i++) {
            String lock = LOCKS.keyOf(keys.keyAt(LOCKS.all().range(), locks / SAMPLES * i));
            if (LOCKS.get(keys, lock) instanceof String id && reader.entry(id) instanceof TransactionEntry holder) {
                byTeam.computeIfAbsent(holder.team, _ -> new ArrayList<>())
                        .add(new Timed(holder.stored().endedMillis(), id));
            }
        }
        if (byTeam.keySet().stream().allMatch(String::isEmpty)) {
            return new SurplusLocks(true, List.of());
        }
        var finished = new ArrayList<Timed>();
        for (List<Timed> own : byTeam.values()) {
            if (FairShares.isLarge(SAMPLES, own.size())) {
                own.stream()
                        .distinct()
                        .filter(each -> ENDED.contains(keys, each))
                        .forEach(finished::add);
            }
        }
        return new SurplusLocks(false, finished);
    }
}
