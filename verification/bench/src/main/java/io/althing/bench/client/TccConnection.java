package io.althing.bench.client;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.seata.core.model.BranchStatus;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.core.model.GlobalStatus;
import org.apache.seata.core.protocol.AbstractMessage;
import org.apache.seata.core.protocol.AbstractResultMessage;
import org.apache.seata.core.protocol.RegisterRMRequest;
import org.apache.seata.core.protocol.RegisterRMResponse;
import org.apache.seata.core.protocol.ResultCode;
import org.apache.seata.core.protocol.transaction.BranchCommitRequest;
import org.apache.seata.core.protocol.transaction.BranchCommitResponse;
import org.apache.seata.core.protocol.transaction.BranchRegisterRequest;
import org.apache.seata.core.protocol.transaction.BranchRegisterResponse;
import org.apache.seata.core.protocol.transaction.GlobalBeginRequest;
import org.apache.seata.core.protocol.transaction.GlobalBeginResponse;
import org.apache.seata.core.protocol.transaction.GlobalCommitRequest;
import org.apache.seata.core.protocol.transaction.GlobalCommitResponse;
import org.apache.seata.serializer.seata.SeataSerializer;

/// Acts as a Seata application that commits transactions with one TCC branch, and confirms that
/// branch itself. It uses only Seata's codec, because Seata's client is a singleton and could not
/// open many connections.
///
/// The load uses TCC instead of the AT mode, because in AT the second phase runs after the
/// response, so a coordinator could fall behind unnoticed.
public final class TccConnection implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final short MAGIC = (short) 0xdada;
    private static final short HEAD_BYTES = 16;
    private static final byte VERSION = 1;
    private static final byte REQUEST = 0;
    private static final byte RESPONSE = 1;
    private static final byte SERIALIZATION = 1;
    private static final byte NO_COMPRESSION = 0;
    private static final SeataSerializer SERIALIZER = new SeataSerializer(VERSION);

    private final Socket socket;
    private final DataInputStream in;
    private final String resource;
    private int lastId;
    private String confirmedXid = "";

    /// Connects a client. Its resource must be unique, so that it confirms only its own branches.
    public TccConnection(int port, String resource) throws IOException {
        this.resource = resource;
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    public void transact() throws IOException {
        if (lastId == 0) {
            var registration = new RegisterRMRequest("bench", "default_tx_group");
            registration.setResourceIds(resource);
            call(registration, RegisterRMResponse.class);
        }
        var begin = new GlobalBeginRequest();
        begin.setTransactionName("order");
        String xid = call(begin, GlobalBeginResponse.class).getXid();
        var branch = new BranchRegisterRequest();
        branch.setXid(xid);
        branch.setBranchType(BranchType.TCC);
        branch.setResourceId(resource);
        call(branch, BranchRegisterResponse.class);
        var commit = new GlobalCommitRequest();
        commit.setXid(xid);
        GlobalStatus status = call(commit, GlobalCommitResponse.class).getGlobalStatus();
        if (status != GlobalStatus.Committed || !xid.equals(confirmedXid)) {
            throw new IOException(xid + " is " + status + ", and the last confirmed one is " + confirmedXid);
        }
    }

    private <R extends AbstractResultMessage> R call(AbstractMessage request, Class<R> type) throws IOException {
        send(REQUEST, ++lastId, request);
        while (true) {
            // Read a frame with the same layout that send() writes.
            in.skipNBytes(3);
            int frameBytes = in.readInt();
            int headBytes = in.readShort();
            in.skipNBytes(3);
            int id = in.readInt();
            in.skipNBytes(headBytes - HEAD_BYTES);
            byte[] body = new byte[frameBytes - headBytes];
            in.readFully(body);
            Object message = SERIALIZER.deserialize(body);
            if (message instanceof BranchCommitRequest branch) {
                confirm(id, branch);
            } else if (id == lastId && type.isInstance(message)) {
                R response = type.cast(message);
                if (response.getResultCode() == ResultCode.Failed) {
                    throw new IOException("the coordinator has refused a request: " + response.getMsg());
                }
                return response;
            }
        }
    }

    private void confirm(int id, BranchCommitRequest branch) throws IOException {
        var response = new BranchCommitResponse();
        response.setResultCode(ResultCode.Success);
        response.setXid(branch.getXid());
        response.setBranchId(branch.getBranchId());
        response.setBranchStatus(BranchStatus.PhaseTwo_Committed);
        send(RESPONSE, id, response);
        confirmedXid = branch.getXid();
    }

    private void send(byte type, int id, AbstractMessage message) throws IOException {
        byte[] body = SERIALIZER.serialize(message);
        ByteBuffer frame = ByteBuffer.allocate(HEAD_BYTES + body.length);
        frame.putShort(MAGIC).put(VERSION).putInt(frame.capacity()).putShort(HEAD_BYTES);
        frame.put(type).put(SERIALIZATION).put(NO_COMPRESSION).putInt(id).put(body);
        socket.getOutputStream().write(frame.array());
    }
}
