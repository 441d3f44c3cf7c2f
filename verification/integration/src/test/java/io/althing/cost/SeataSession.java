package io.althing.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.protocol.seata.wire.Frame;
import io.althing.protocol.seata.wire.MessageReader;
import io.netty.buffer.ByteBufUtil;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.seata.core.model.BranchStatus;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.core.model.GlobalStatus;
import org.apache.seata.core.protocol.AbstractMessage;
import org.apache.seata.core.protocol.RegisterRMRequest;
import org.apache.seata.core.protocol.ResultCode;
import org.apache.seata.core.protocol.transaction.BranchCommitRequest;
import org.apache.seata.core.protocol.transaction.BranchCommitResponse;
import org.apache.seata.core.protocol.transaction.BranchRegisterRequest;
import org.apache.seata.core.protocol.transaction.BranchRegisterResponse;
import org.apache.seata.core.protocol.transaction.GlobalBeginRequest;
import org.apache.seata.core.protocol.transaction.GlobalBeginResponse;
import org.apache.seata.core.protocol.transaction.GlobalCommitRequest;
import org.apache.seata.core.protocol.transaction.GlobalCommitResponse;
import org.apache.seata.core.protocol.transaction.GlobalStatusRequest;
import org.apache.seata.core.protocol.transaction.GlobalStatusResponse;

/// A Seata application with the resources `order` and `stock`, whose test decides when it responds
/// to each call.
final class SeataSession implements AutoCloseable {
    private static final int HEAD_BYTES = 16;

    private record Received(int id, AbstractMessage message) {}

    private final Socket socket;
    private final Queue<Received> calls = new ArrayDeque<>();
    private final Queue<Received> responses = new ArrayDeque<>();
    private int lastId;

    SeataSession(int port) throws IOException {
        socket = new Socket("127.0.0.1", port);
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        var registration = new RegisterRMRequest("shop", "group");
        registration.setResourceIds("order,stock");
        call(registration);
    }

    /// Begins a transaction with a branch for each resource. An AT branch locks one row, whose name
    /// contains the number of the transaction.
    String beginWithTwoBranches(BranchType type) throws IOException {
        String xid = ((GlobalBeginResponse) call(new GlobalBeginRequest())).getXid();
        for (String resource : new String[] {"order", "stock"}) {
            var branch = new BranchRegisterRequest();
            branch.setXid(xid);
            branch.setBranchType(type);
            branch.setResourceId(resource);
            branch.setLockKey(type == BranchType.AT ? "rows:" + numberOf(xid) : null);
            assertThat(((BranchRegisterResponse) call(branch)).getResultCode()).isEqualTo(ResultCode.Success);
        }
        return xid;
    }

    static String numberOf(String xid) {
        return xid.substring(xid.lastIndexOf(':') + 1);
    }

    /// Sends a commit, whose response [#awaitCommit] returns.
    void sendCommit(String xid) throws IOException {
        var commit = new GlobalCommitRequest();
        commit.setXid(xid);
        send(Frame.Type.REQUEST, ++lastId, commit);
    }

    GlobalStatus awaitCommit() throws IOException {
        return ((GlobalCommitResponse) next(responses).message()).getGlobalStatus();
    }

    /// Must not be called while the response to a commit may arrive.
    GlobalStatus status(String xid) throws IOException {
        var status = new GlobalStatusRequest();
        status.setXid(xid);
        return ((GlobalStatusResponse) call(status)).getGlobalStatus();
    }

    /// Waits for the next call, and responds that its branch has committed.
    void confirmNext() throws IOException {
        Received next = next(calls);
        var branch = (BranchCommitRequest) next.message();
        var response = new BranchCommitResponse();
        response.setResultCode(ResultCode.Success);
        response.setXid(branch.getXid());
        response.setBranchId(branch.getBranchId());
        response.setBranchStatus(BranchStatus.PhaseTwo_Committed);
        send(Frame.Type.RESPONSE, next.id(), response);
    }

    private AbstractMessage call(AbstractMessage request) throws IOException {
        send(Frame.Type.REQUEST, ++lastId, request);
        return next(responses).message();
    }

    private void send(Frame.Type type, int id, AbstractMessage message) throws IOException {
        socket.getOutputStream().write(ByteBufUtil.getBytes(new Frame(type, id, message).encode()));
    }

    private Received next(Queue<Received> queue) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        while (queue.isEmpty()) {
            var head = ByteBuffer.allocate(HEAD_BYTES);
            in.readFully(head.array());
            var body = ByteBuffer.wrap(in.readNBytes(head.getInt(3) - HEAD_BYTES));
            short type = body.getShort();
            AbstractMessage message = MessageReader.emptyMessage(type);
            Frame.codec(type).decode(message, body);
            (message instanceof BranchCommitRequest ? calls : responses).add(new Received(head.getInt(12), message));
        }
        return queue.remove();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
