package io.althing.feature.registry.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HistoryMarkTest {

    /// Returns a registry that has had one change in each of these terms, a second apart.
    private static KeyspaceView changedInTerms(long... terms) {
        var fixture = new RegistryFixture();
        fixture.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        Store store = fixture.store;
        for (int i = 0; i < terms.length; i++) {
            Command change =
                    RegistryRequest.of(RegistryFixture.putNode("n" + i)).command();
            store.apply(terms[i], i + 2, 1_000L * (i + 1), List.of(change));
        }
        store.publish();
        return store.keys(RegistryModule.NUMBER);
    }

    @Test
    void onlyARegistryThatContinuesAChangeHasItsMark() {
        HistoryMark mark = HistoryMark.latest(changedInTerms(1, 2, 2));

        assertThat(mark.isIn(changedInTerms(1, 2, 2))).isTrue();
        assertThat(mark.isIn(changedInTerms(1, 2, 2, 2, 3))).isTrue();
        assertThat(mark.isIn(changedInTerms())).isFalse();
        assertThat(mark.isIn(changedInTerms(1, 2))).isFalse();
        assertThat(mark.isIn(changedInTerms(1, 2, 3, 3))).isFalse();
    }

    @Test
    void onlyTheOldestEpochIsForgotten() {
        KeyspaceView keys = changedInTerms(
                LongStream.rangeClosed(1, RegistryTables.EPOCHS_MAX + 1).toArray());

        assertThat(HistoryMark.latest(changedInTerms(1)).isIn(keys)).isFalse();
        assertThat(HistoryMark.latest(changedInTerms(1, 2)).isIn(keys)).isTrue();
    }
}
