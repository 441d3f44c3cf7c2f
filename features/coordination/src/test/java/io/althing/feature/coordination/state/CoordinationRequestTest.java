package io.althing.feature.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.encoding.ValueCodec;
import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import io.althing.store.data.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CoordinationRequestTest {
    private static final OwnerId WHO = new OwnerId(-7, "höst/thread 1");
    private static final Bytes NAME = Bytes.utf8("a/b");
    private static final List<ResourceRequest> PARTS = List.of(
            CoordinationFixture.LOCK,
            CoordinationFixture.permits("p", 3),
            new ResourceRequest(ResourceType.ELECTION, NAME, ResourceRequest.ALL),
            new ResourceRequest(ResourceType.BARRIER, NAME, 1));

    private static final List<CoordinationRequest> ALL = List.of(
            new CoordinationRequest.DescribeSession(5, 15, "host 1", "", null),
            new CoordinationRequest.DescribeSession(5, 15, "host 1", "ann", null),
            new CoordinationRequest.Acquire(
                    WHO,
                    -1,
                    PARTS,
                    new CoordinationRequest.AcquireOptions(true, true, -3, 60, 9),
                    Bytes.utf8("leader")),
            new CoordinationRequest.Release(WHO, 2, PARTS, true),
            new CoordinationRequest.RequireHeld(
                    List.of(new CoordinationRequest.Held(WHO, CoordinationFixture.LOCK, 9)), null),
            new CoordinationRequest.Cancel(WHO, 3, PARTS, true),
            new CoordinationRequest.Cancel(WHO, 3, PARTS, false),
            new CoordinationRequest.Proclaim(WHO, NAME, Bytes.utf8("new words")),
            new CoordinationRequest.ForceRelease(WHO, new ResourceId(ResourceType.BARRIER, Bytes.utf8("b")), 77, ""),
            new CoordinationRequest.ForceRelease(WHO, new ResourceId(ResourceType.BARRIER, Bytes.utf8("b")), 77, ""),
            new CoordinationRequest.ForceRelease(WHO, new ResourceId(ResourceType.BARRIER, Bytes.utf8("b")), 77, "ann"),
            new CoordinationRequest.ResizeSemaphore(CoordinationFixture.permits("p", 8)),
            new CoordinationRequest.DeleteSemaphore(NAME),
            new CoordinationRequest.ChangeCounter(
                    NAME, 4, CoordinationRequest.CounterChange.COMPARE_AND_SET, -5, Long.MIN_VALUE),
            new CoordinationRequest.TakePermits(NAME, new CoordinationRequest.Rate(100, 1_000, 10), 7),
            new CoordinationRequest.AcquireWorkerNumber(WHO, NAME, 1024),
            new CoordinationRequest.RenewWorkerNumber(WHO, NAME, 1023, 1L << 41, true));

    @Test
    void requestsAreDecodedAsTheyWereEncoded() {
        for (CoordinationRequest coordinationRequest : ALL) {
            var moduleRequest = (Command.ModuleRequest) CommandCodec.decode(
                    ByteBuffer.wrap(CommandCodec.encode(CoordinationModule.MACHINE.command(coordinationRequest))));
            assertThat(CoordinationModule.MACHINE.operationOf(moduleRequest)).isEqualTo(coordinationRequest);
        }
    }

    @Test
    void examplesCoverEveryKindOfRequest() {
        Set<Class<?>> kinds = ALL.stream().map(Object::getClass).collect(Collectors.toSet());
        assertThat(kinds).hasSize(CoordinationRequest.class.getPermittedSubclasses().length);
    }

    @Test
    void onlyTheDescriptionOfASessionNeedsNoPermission() {
        var keys = new CoordinationFixture().store.keys(CoordinationModule.NUMBER);
        for (CoordinationRequest request : ALL) {
            var machine = CoordinationModule.MACHINE;
            assertThat(machine.permissions(machine.command(request), keys).isEmpty())
                    .as("%s", request)
                    .isEqualTo(request instanceof CoordinationRequest.DescribeSession);
        }
    }

    /// A member that reads damaged bytes must stop with this exception.
    @Test
    void damagedBytesAreAnIllegalArgument() {
        var codec = new ValueCodec<>(CoordinationRequest.class);
        var random = new Random(7);
        int refused = 0;
        for (int i = 0; i < 20_000; i++) {
            var moduleRequest = CoordinationModule.MACHINE.command(ALL.get(random.nextInt(ALL.size())));
            byte[] bytes = moduleRequest.request().array().clone();
            for (int j = random.nextInt(3); j >= 0; j--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            int length = random.nextInt(4) == 0 ? random.nextInt(bytes.length) : bytes.length;
            try {
                codec.decodeRequest(Bytes.wrap(Arrays.copyOf(bytes, length)));
            } catch (IllegalArgumentException _) {
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(5_000);
    }
}
