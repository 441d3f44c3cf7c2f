package io.althing.feature.zookeeper.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import io.althing.store.data.Bytes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RequestCodecTest {
    private static final Bytes DATA = Bytes.utf8("data");
    private static final List<AclEntry> ACL = List.of(
            AclEntry.ANYONE,
            new AclEntry(Integer.MIN_VALUE, "digest", "ann:hash"),
            new AclEntry(1, "ip", "10.0.0.0/8"));
    private static final SessionAttachment SESSION = new SessionAttachment(-7, 3);

    private static final List<ZooKeeperRequest> ALL = List.of(
            new ZooKeeperRequest.CreateSession(Duration.ofMillis(4_001), DATA, "client:1"),
            new ZooKeeperRequest.AttachSession(-7, DATA, "client:1"),
            new ZooKeeperRequest.CloseSession(SESSION),
            new ZooKeeperRequest.Write(SESSION, List.of(), 0, false, List.of()),
            new ZooKeeperRequest.Write(
                    SESSION,
                    List.of(new Identity("ip", "10.0.0.1"), new Identity("super", "")),
                    1L << 41,
                    true,
                    List.of(
                            new TreeOperation.Create("/ä", null, ACL, NodeKind.EPHEMERAL, true, 0),
                            new TreeOperation.Create("/b", DATA, List.of(), NodeKind.TTL, false, -1),
                            new TreeOperation.Delete("", Integer.MAX_VALUE),
                            new TreeOperation.SetData("/b", Bytes.EMPTY, -1),
                            new TreeOperation.SetAcl("/b", ACL, Integer.MIN_VALUE),
                            new TreeOperation.CheckVersion("/b", 0))),
            new ZooKeeperRequest.DeleteDue(5, List.of("/a", "/b")),
            new ZooKeeperRequest.BeginImport(1L << 40),
            new ZooKeeperRequest.DeleteImported(List.of("/a/b", "/a")),
            new ZooKeeperRequest.ImportNodes(List.of(new ZooKeeperRequest.ImportedNode(
                    "/a", DATA, ACL, NodeKind.TTL, 9, 1L << 40, 2, 3, 4, 5, -6, -7, 8))));

    @Test
    void requestsAreDecodedAsTheyWereEncoded() {
        for (ZooKeeperRequest request : ALL) {
            var command = (Command.ModuleRequest)
                    CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(request.command())));
            assertThat(RequestCodec.decode(command)).isEqualTo(request);
        }
    }

    @Test
    void examplesCoverEveryKindOfRequest() {
        Set<Class<?>> kinds = ALL.stream().map(Object::getClass).collect(Collectors.toSet());
        assertThat(kinds).hasSize(ZooKeeperRequest.class.getPermittedSubclasses().length);
    }

    @Test
    void numbersOutOfRangeAreRefusedBeforeTheLog() {
        assertThatThrownBy(() -> new ZooKeeperRequest.CreateSession(Duration.ZERO, DATA, "").command())
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new ZooKeeperRequest.DeleteDue(-1, List.of()).command())
                .isInstanceOf(IllegalArgumentException.class);
    }

    /// A member that reads damaged bytes must stop with this exception, and whatever is decoded must
    /// be applied without one.
    @Test
    void damagedBytesAreRefusedOrApplied() {
        var random = new Random(7);
        var zookeeper = new TreeFixture();
        int refused = 0;
        for (int i = 0; i < 20_000; i++) {
            var command = ALL.get(random.nextInt(ALL.size())).command();
            byte[] bytes = command.request().array().clone();
            for (int j = random.nextInt(3); j >= 0; j--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            int length = random.nextInt(4) == 0 ? random.nextInt(bytes.length) : bytes.length;
            var damaged = new Command.ModuleRequest(
                    command.module(), command.names(), true, Bytes.wrap(Arrays.copyOf(bytes, length)));
            try {
                RequestCodec.decode(damaged);
            } catch (IllegalArgumentException _) {
                refused++;
                continue;
            }
            zookeeper.apply(damaged);
        }
        assertThat(refused).isGreaterThan(5_000);
    }
}
