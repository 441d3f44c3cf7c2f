package io.althing.feature.consul.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.consul.state.KvOperation.Verb;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConsulRequestTest {
    private final ConsulFixture consul = new ConsulFixture();

    @Test
    void requestsSurviveTheLog() {
        var operations = Stream.of(Verb.values())
                .map(verb -> new KvOperation(verb, "ké/" + verb, Bytes.utf8("v"), -1, 7, new UUID(1, -2)))
                .toList();
        Stream.of(
                        new ConsulRequest.Execute(operations),
                        new ConsulRequest.DestroySession(new UUID(-1, 2), "node"),
                        new ConsulRequest.FireEvent(-5, "deploy", Bytes.utf8("v1"), "a", "b", "c"),
                        new ConsulRequest.DeleteQuery(new UUID(-1, 2), ""))
                .forEach(request -> assertThat(consul.module.operationOf(consul.module.command(request)))
                        .isEqualTo(request));
    }

    @Test
    void largeEventsAndSessionsAreRefusedBeforeTheyAreWritten() {
        var event =
                new ConsulRequest.FireEvent(1, "a", Bytes.utf8("x".repeat(ConsulRequest.EVENT_BYTES_MAX)), "", "", "");
        assertThatThrownBy(() -> consul.send(event)).hasMessageContaining("bytes of an event: at most 9216");
        var checks = Collections.nCopies(ConsulRequest.SESSION_BYTES_MAX / 5, "check");
        var session = new ConsulSession(
                new UUID(1, 1), 1, "", "node", checks, List.of(), Duration.ZERO, false, Duration.ZERO);
        assertThatThrownBy(() -> consul.send(new ConsulRequest.CreateSession(session)))
                .hasMessageContaining("bytes of a session: at most 65536");
    }

    @Test
    void readsNeedThePermissionToReadAndTreesThatForTheWholePrefix() {
        var operations = List.of(
                ConsulFixture.set("a", ""),
                ConsulFixture.of(Verb.GET, "b"),
                ConsulFixture.of(Verb.GET_TREE, "c/"),
                ConsulFixture.of(Verb.DELETE_TREE, "d/"));
        assertThat(consul.module.permissionsOf(
                        new ConsulRequest.Execute(operations), consul.store.keys(ConsulModule.NUMBER)))
                .containsExactly(
                        new RangePermission(Access.WRITE, KeyRange.single(Bytes.utf8("key/a"))),
                        new RangePermission(Access.READ, KeyRange.single(Bytes.utf8("key/b"))),
                        new RangePermission(Access.READ, KeyRange.prefix(Bytes.utf8("key/c/"))),
                        new RangePermission(Access.WRITE, KeyRange.prefix(Bytes.utf8("key/d/"))));
    }
}
