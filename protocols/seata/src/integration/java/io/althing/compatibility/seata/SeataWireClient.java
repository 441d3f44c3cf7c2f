package io.althing.compatibility.seata;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.protocol.seata.wire.Frame;
import io.netty.buffer.ByteBufUtil;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.seata.core.model.BranchStatus;
import org.apache.seata.core.protocol.AbstractMessage;
import org.apache.seata.core.protocol.AbstractResultMessage;
import org.apache.seata.core.protocol.MergeResultMessage;
import org.apache.seata.core.protocol.MergedWarpMessage;
import org.apache.seata.core.protocol.ResultCode;
import org.apache.seata.core.protocol.transaction.AbstractBranchEndRequest;
import org.apache.seata.core.protocol.transaction.BranchCommitRequest;
import org.apache.seata.core.protocol.transaction.BranchCommitResponse;
import org.apache.seata.core.protocol.transaction.BranchRollbackResponse;
import org.apache.seata.serializer.seata.SeataSerializer;

/// One connection to a coordinator, which sends single or merged requests and serves the second
/// phase.
final class SeataWireClient implements AutoCloseable {
    private static final int HEAD_BYTES = 16;

    private final Socket socket;
    private final BlockingQueue<Object> responses = new LinkedBlockingQueue<>();
    private final Function<AbstractBranchEndRequest, BranchStatus> participant;
    private final CountDownLatch closed = new CountDownLatch(1);
    private int lastId;

    SeataWireClient(int port, Function<AbstractBranchEndRequest, BranchStatus> participant) throws IOException {
        this.socket = new Socket("127.0.0.1", port);
        this.participant = participant;
        Thread.startVirtualThread(this::receive);
        Thread.startVirtualThread(this::sendHeartbeats);
    }

    /// Both coordinators close a connection that is silent for some seconds, as one is while the
    /// other connections of a test wait for large merged requests.
    private void sendHeartbeats() {
        try {
            while (!closed.await(3, TimeUnit.SECONDS)) {
                send(new Frame(Frame.Type.HEARTBEAT, 0, null));
            }
        } catch (IOException | InterruptedException e) {
            responses.add(e);
        }
    }

    Object call(AbstractMessage request) {
        return call(Frame.Type.REQUEST, request);
    }

    /// Sends several requests in one frame, as Seata's clients do by default, and returns the
    /// responses in the same order.
    List<AbstractResultMessage> callMerged(List<AbstractMessage> requests) {
        var merged = new MergedWarpMessage();
        merged.msgs.addAll(requests);
        requests.forEach(_ -> merged.msgIds.add(++lastId));
        AbstractResultMessage[] results = ((MergeResultMessage) call(Frame.Type.ONE_WAY, merged)).getMsgs();
        // Seata's codec returns no results if the length in the response is wrong, and its client then hangs.
        return results == null ? List.of() : List.of(results);
    }

    private Object call(Frame.Type type, AbstractMessage request) {
        try {
            send(new Frame(type, ++lastId, request));
            Object response = responses.poll(1, TimeUnit.MINUTES);
            assertThat(response).as("the response to %s", request).isInstanceOf(AbstractMessage.class);
            return response;
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private synchronized void send(Frame frame) throws IOException {
        socket.getOutputStream().write(ByteBufUtil.getBytes(frame.encode()));
    }

    private void receive() {
        try (var in = new DataInputStream(socket.getInputStream())) {
            while (true) {
                var head = ByteBuffer.wrap(in.readNBytes(HEAD_BYTES));
                if (head.getInt(3) == HEAD_BYTES) {
                    // The response to a heartbeat has no body.
                    continue;
                }
                Object message = new SeataSerializer((byte) 1).deserialize(in.readNBytes(head.getInt(3) - HEAD_BYTES));
                if (message instanceof AbstractBranchEndRequest request) {
                    var response = request instanceof BranchCommitRequest
                            ? new BranchCommitResponse()
                            : new BranchRollbackResponse();
                    response.setResultCode(ResultCode.Success);
                    response.setXid(request.getXid());
                    response.setBranchId(request.getBranchId());
                    response.setBranchStatus(participant.apply(request));
                    send(new Frame(Frame.Type.RESPONSE, head.getInt(12), response));
                } else if (message instanceof AbstractResultMessage || message instanceof MergeResultMessage) {
                    responses.add(message);
                }
            }
        } catch (IOException | RuntimeException e) {
            responses.add(e);
        }
    }

    @Override
    public void close() throws IOException {
        closed.countDown();
        socket.close();
    }
}
