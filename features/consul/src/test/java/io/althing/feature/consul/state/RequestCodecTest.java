package io.althing.feature.consul.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.consul.state.KvOperation.Verb;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestCodecTest {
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
                .forEach(request ->
                        assertThat(RequestCodec.decode(request.command())).isEqualTo(request));
    }

    @Test
    void anUnknownRequestIsAnError() {
        var unknown = new Command.ModuleRequest(ConsulModule.NUMBER, List.of(), false, Bytes.wrap(new byte[] {99}));
        assertThatThrownBy(() -> RequestCodec.decode(unknown)).hasMessageContaining("unknown kind of request: 99");
    }

    @Test
    void readsNeedThePermissionToReadAndTreesThatForTheWholePrefix() {
        var operations = List.of(
                ConsulFixture.set("a", ""),
                ConsulFixture.of(Verb.GET, "b"),
                ConsulFixture.of(Verb.GET_TREE, "c/"),
                ConsulFixture.of(Verb.DELETE_TREE, "d/"));
        assertThat(new ConsulModule().permissions(new ConsulRequest.Execute(operations).command()))
                .containsExactly(
                        new RangePermission(Access.WRITE, KeyRange.single(Bytes.utf8("key/a"))),
                        new RangePermission(Access.READ, KeyRange.single(Bytes.utf8("key/b"))),
                        new RangePermission(Access.READ, KeyRange.prefix(Bytes.utf8("key/c/"))),
                        new RangePermission(Access.WRITE, KeyRange.prefix(Bytes.utf8("key/d/"))));
    }
}
