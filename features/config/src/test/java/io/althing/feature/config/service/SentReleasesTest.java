package io.althing.feature.config.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class SentReleasesTest {
    private final SentReleases sent = new SentReleases(environment -> environment);

    private void add(String team, int number) {
        var client = new ConfigClient("client" + number, "", "", Collections.emptySortedSet());
        sent.add(client, new NamespaceId("default", "orders", team, "default", "application"), 1);
    }

    private List<String> teamsOfNextRequest() {
        return sent.take(1).stream()
                .map(each -> ((ConfigOperation.Report) each).namespace().environment())
                .toList();
    }

    @Test
    void aClientIsListedSoonBesideAFloodOfAnotherTeam() {
        for (int i = 0; i < SentReleases.CLIENTS_MAX; i++) {
            add("shop", i);
        }
        add("bank", 0);

        assertThat(teamsOfNextRequest()).hasSize(ConfigRequest.OPERATIONS_MAX).containsOnly("shop");
        assertThat(teamsOfNextRequest()).containsExactly("bank");
        assertThat(teamsOfNextRequest()).containsOnly("shop");
    }

    @Test
    void longDescriptionsReachTheLimitSooner() {
        var namespace = new NamespaceId("default", "orders", "shop", "default", "application");
        for (int i = 0; i < SentReleases.CLIENTS_MAX / 4; i++) {
            sent.add(new ConfigClient(i + "x".repeat(2_000), "", "", Collections.emptySortedSet()), namespace, 1);
        }

        int listed = 0;
        while (!sent.isEmpty()) {
            listed += sent.take(1).size();
        }
        assertThat(listed).isBetween(10_000, SentReleases.CLIENTS_MAX / 8);
    }
}
