package io.althing.feature.consul.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.consul.state.ConsulResponse.Reason;
import io.althing.platform.state.Refusal;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EventsAndQueriesTest {
    private final ConsulFixture consul = new ConsulFixture();

    @AfterEach
    void invariantsHold() {
        consul.checkInvariants();
    }

    private UserEvent fire(String name) {
        var request = new ConsulRequest.FireEvent(-name.hashCode(), name, Bytes.utf8("payload"), "n", "s", "t");
        return ((ConsulResponse.Fired) consul.send(request)).event();
    }

    @Test
    void onlyTheLastEventsAreStored() {
        for (int i = 0; i < 300; i++) {
            fire("event-" + i);
        }
        var events = consul.view().events();
        assertThat(events).hasSize(256);
        assertThat(events.getFirst().name()).isEqualTo("event-44");
        assertThat(events.getLast().name()).isEqualTo("event-299");
    }

    @Test
    void theIdOfAnEventHoldsItsRevision() {
        var event = fire("deploy");
        assertThat(event.id().version()).isEqualTo(4);
        assertThat(event.id().variant()).isEqualTo(2);
        assertThat(event.revision()).isEqualTo(consul.store.revision());
        assertThat(consul.view().events()).containsExactly(event);
    }

    private static PreparedQuery query(int id, String name, boolean isTemplate, @Nullable UUID session) {
        var nodeMeta = new TreeMap<>(Map.of("a", "b"));
        var target = new PreparedQuery.Target(
                "web",
                3,
                List.of("dc2"),
                true,
                List.of("check"),
                "_agent",
                List.of("v1", "!v2"),
                nodeMeta,
                new TreeMap<>());
        var template = isTemplate ? new PreparedQuery.Template(true, "^(.*)$", true) : PreparedQuery.Template.NONE;
        return new PreparedQuery(new UUID(7, id), name, session, "token", template, target, "10s");
    }

    private ModuleResponse put(PreparedQuery query, @Nullable String replaces) {
        return consul.send(new ConsulRequest.PutQuery(query, replaces));
    }

    private Refusal.Reason refusal(PreparedQuery query, @Nullable String replaces) {
        return consul.refusal(new ConsulRequest.PutQuery(query, replaces));
    }

    @Test
    void aQueryIsFoundByNameAndElseTheLongestTemplate() {
        var web = query(1, "web", false, null);
        var all = query(2, "", true, null);
        var geo = query(3, "geo-", true, null);
        put(web, null);
        put(all, null);
        put(geo, null);

        assertThat(consul.view().queryFor("web")).extracting(Versioned::value).isEqualTo(web);
        assertThat(consul.view().queryFor("web2")).extracting(Versioned::value).isEqualTo(all);
        assertThat(consul.view().queryFor("geo-db"))
                .extracting(Versioned::value)
                .isEqualTo(geo);
        assertThat(consul.view().queries()).hasSize(3);
    }

    @Test
    void aNameBelongsToOneQuery() {
        put(query(1, "web", false, null), null);
        assertThat(refusal(query(2, "web", false, null), null)).isEqualTo(Reason.QUERY_NAME_TAKEN);
        assertThat(refusal(query(1, "web", false, null), null)).isEqualTo(Reason.QUERY_EXISTS);
        assertThat(refusal(query(3, "db", false, null), "db")).isEqualTo(Reason.NO_SUCH_QUERY);

        put(query(1, "new", false, null), "web");
        assertThat(consul.view().queryFor("web")).isNull();
        put(query(2, "web", false, null), null);
        consul.send(new ConsulRequest.DeleteQuery(new UUID(7, 1), "new"));
        assertThat(consul.view().queryFor("new")).isNull();
        assertThat(consul.view().queries()).hasSize(1);
    }

    @Test
    void aQueryEndsWithItsSession() {
        var session = consul.session();
        put(query(1, "web", false, session.id()), null);
        long before = consul.view().revisionOfQueries();

        consul.expire(session.lease());

        assertThat(consul.view().queries()).isEmpty();
        assertThat(consul.view().revisionOfQueries()).isGreaterThan(before);
        assertThat(refusal(query(1, "web", false, session.id()), null)).isEqualTo(Reason.NO_SUCH_SESSION);
    }

    @Test
    void aLongNameIsRefusedAndFindsNothing() {
        String longest = "a".repeat(PreparedQuery.NAME_LENGTH_MAX);
        put(query(1, longest, true, null), null);
        assertThat(refusal(query(2, "a".repeat(50_000), false, null), null)).isEqualTo(Reason.QUERY_NAME_TOO_LONG);
        assertThat(consul.view().queryFor(longest)).isNotNull();
        assertThat(consul.view().queryFor(longest + "a")).isNull();
    }

    @Test
    void aNameIsTakenInEveryCaseUntilItsQueryIsRenamedOrEnds() {
        var session = consul.session();
        put(query(1, "Web", false, null), null);
        assertThat(refusal(query(2, "WEB", false, null), null)).isEqualTo(Reason.QUERY_NAME_TAKEN);
        put(query(1, "Db", false, session.id()), "Web");
        assertThat(consul.view().queryFor("web")).isNull();
        assertThat(consul.view().queryFor("dB")).isNotNull();
        consul.expire(session.lease());
        assertThat(put(query(2, "DB", false, null), null)).isInstanceOf(ConsulResponse.Done.class);
        consul.module.checkInvariants(consul.store.keys(ConsulModule.NUMBER));
    }
}
