package io.althing.protocol.apollo;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.config.state.model.NamespaceId;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.AuthChange;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Apollo ignores the case of names, and every team can store any application in its own
/// environments. What one team stores must not change what the names of others mean.
class TeamSpellingsTest {
    private final ApolloFixture apollo = new ApolloFixture(Map.of());

    @BeforeEach
    void addTeams() throws Exception {
        for (String team : List.of("shop", "bank")) {
            List<RangePermission> none = List.of();
            change(new AuthChange.PutTeam(team, true, none, none, List.of()));
        }
    }

    @AfterEach
    void close() {
        apollo.close();
    }

    private void change(AuthChange change) throws Exception {
        var applied = new CompletableFuture<Object>();
        apollo.member.write(change, applied::complete);
        assertThat(applied.get(60, TimeUnit.SECONDS))
                .asString()
                .doesNotContain(CommandResult.Failed.class.getSimpleName());
    }

    private static NamespaceId id(String application, String environment) {
        return new NamespaceId("default", application, environment, "default", "application");
    }

    private static String path(String application, String environment) {
        return "/openapi/v1/envs/%s/apps/%s/clusters/default/namespaces/application"
                .formatted(environment, application);
    }

    @Test
    void aClientKeepsItsConfigurationWhateverAnotherTeamStores() throws Exception {
        long release = apollo.publish(id("billingservicE", "bank"), "a=1");
        // Each of these spellings costs the search one read.
        for (int first = 0; first < 256; first += 32) {
            apollo.publish(IntStream.range(first, first + 32)
                    .mapToObj(TeamSpellingsTest::spelling)
                    .collect(Collectors.toMap(each -> id(each, "shop"), _ -> "a=2")));
        }
        assertThat(apollo.get("/bank/configfiles/billingservice/default/application")
                        .body())
                .isEqualTo("a=1\n");
        String poll = "/bank/notifications/v2?appId=billingservice&cluster=default&notifications="
                + "%5B%7B%22namespaceName%22:%22application%22,%22notificationId%22:-1%7D%5D";
        assertThat(apollo.get(poll).body()).contains("\"notificationId\":" + release);
        assertThat(apollo.get("/openapi/v1/apps/billingservice/envclusters").body())
                .contains("bank");
    }

    /// Each bit of the number puts one letter into upper case.
    private static String spelling(int number) {
        char[] letters = "billingservice".toCharArray();
        for (int i = 0; number >> i != 0; i++) {
            letters[i] = (number >> i & 1) == 1 ? Character.toUpperCase(letters[i]) : letters[i];
        }
        return new String(letters);
    }

    @Test
    void aNewEnvironmentTakesTheSpellingOfItsOwnerAlone() throws Exception {
        apollo.publish(Map.of(id("ORDERS", "shop"), "a=1", id("Orders", "dev"), "a=1"));
        for (String environment : List.of("bank", "prod", "shop-test")) {
            var response =
                    apollo.send("POST", path("orders", environment) + "/items", "{\"key\":\"a\",\"value\":\"2\"}");
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }
        assertThat(apollo.reader().namespaces(List.of()))
                .containsExactlyInAnyOrder(
                        id("ORDERS", "shop"),
                        id("ORDERS", "shop-test"),
                        id("Orders", "dev"),
                        id("Orders", "prod"),
                        id("orders", "bank"));
    }

    @Test
    void theLockOfANamespaceDoesNotShowItsSpellingToOthers() throws Exception {
        apollo.publish(id("MergerPlan", "bank"), "a=1");
        var hashed = new CompletableFuture<String>();
        apollo.context.passwordHasher().hash("1", hashed::complete);
        String hash = hashed.get(60, TimeUnit.SECONDS);
        change(new AuthChange.AddUser("root", hash));
        change(new AuthChange.GrantRole("root", "root"));
        change(new AuthChange.AddUser("ann", hash));
        change(new AuthChange.Enable(Bytes.utf8("key")));

        String lock = path("mergerplan", "bank") + "/lock";
        assertThat(apollo.get(lock, "Authorization", "root:1").statusCode()).isEqualTo(200);
        var refused = apollo.get(lock, "Authorization", "ann:1");
        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.body()).doesNotContain("MergerPlan");
    }
}
