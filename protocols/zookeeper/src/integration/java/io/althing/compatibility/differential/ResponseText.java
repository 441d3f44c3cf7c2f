package io.althing.compatibility.differential;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongFunction;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.SetACLResponse;
import org.apache.zookeeper.proto.SetDataResponse;
import org.apache.zookeeper.proto.SyncResponse;
import org.apache.zookeeper.proto.WhoAmIResponse;

/// Turns the body of a response into text that can be compared.
final class ResponseText {
    private final Observation.Builder out;

    /// Gives a session a name that does not depend on the server.
    private final LongFunction<String> sessionName;

    ResponseText(Observation.Builder out, LongFunction<String> sessionName) {
        this.out = out;
        this.sessionName = sessionName;
    }

    void add(int type, byte[] body) throws IOException {
        ByteArrayInputStream bytes = new ByteArrayInputStream(body);
        BinaryInputArchive in = new BinaryInputArchive(new DataInputStream(bytes));
        switch (type) {
            case OpCode.create -> out.add(read(in, new CreateResponse()).getPath());
            case OpCode.create2, OpCode.createContainer, OpCode.createTTL -> {
                Create2Response created = read(in, new Create2Response());
                out.add(created.getPath());
                add(created.getStat());
            }
            case OpCode.exists -> add(read(in, new ExistsResponse()).getStat());
            case OpCode.setData -> add(read(in, new SetDataResponse()).getStat());
            case OpCode.setACL -> add(read(in, new SetACLResponse()).getStat());
            case OpCode.sync -> out.add(read(in, new SyncResponse()).getPath());
            case OpCode.addWatch ->
                out.add("error " + read(in, new ErrorResponse()).getErr());
            case OpCode.multi, OpCode.multiRead ->
                read(in, new MultiResponse()).getResultList().forEach(this::add);
            default -> addRead(type, in);
        }
        if (bytes.available() > 0) {
            throw new IOException("the response is longer than its record");
        }
    }

    private void addRead(int type, BinaryInputArchive in) throws IOException {
        switch (type) {
            case OpCode.getData -> {
                GetDataResponse read = read(in, new GetDataResponse());
                add(read.getData());
                add(read.getStat());
            }
            case OpCode.getACL -> {
                GetACLResponse read = read(in, new GetACLResponse());
                out.add(read.getAcl().toString().replace("\n", ""));
                add(read.getStat());
            }
            case OpCode.getChildren ->
                addSorted(read(in, new GetChildrenResponse()).getChildren());
            case OpCode.getChildren2 -> {
                GetChildren2Response read = read(in, new GetChildren2Response());
                addSorted(read.getChildren());
                add(read.getStat());
            }
            case OpCode.getEphemerals ->
                addSorted(read(in, new GetEphemeralsResponse()).getEphemerals());
            case OpCode.getAllChildrenNumber ->
                out.add(read(in, new GetAllChildrenNumberResponse()).getTotalNumber());
            case OpCode.whoAmI ->
                addSorted(read(in, new WhoAmIResponse()).getClientInfo().stream()
                        .map(info -> info.getAuthScheme() + ":" + info.getUser())
                        .toList());
            default -> {}
        }
    }

    private static <R extends Record> R read(BinaryInputArchive in, R record) throws IOException {
        record.deserialize(in, "");
        return record;
    }

    private void addSorted(List<String> names) {
        out.add(names.stream().sorted().toList());
    }

    private void add(byte[] data) {
        out.add(data == null ? "null" : '"' + new String(data, StandardCharsets.UTF_8) + '"');
    }

    private void add(OpResult result) {
        out.add("|");
        switch (result) {
            case OpResult.CreateResult created -> {
                out.add(created.getPath());
                if (created.getStat() != null) {
                    add(created.getStat());
                }
            }
            case OpResult.SetDataResult set -> add(set.getStat());
            case OpResult.GetDataResult read -> {
                add(read.getData());
                add(read.getStat());
            }
            case OpResult.GetChildrenResult read -> addSorted(read.getChildren());
            case OpResult.ErrorResult failed -> out.add("error " + failed.getErr());
            default -> out.add(result.getClass().getSimpleName());
        }
    }

    private void add(Stat stat) {
        out.add("version=" + stat.getVersion())
                .add("cversion=" + stat.getCversion())
                .add("aversion=" + stat.getAversion())
                .add("owner=" + sessionName.apply(stat.getEphemeralOwner()))
                .add("length=" + stat.getDataLength())
                .add("children=" + stat.getNumChildren())
                .zxid(stat.getCzxid())
                .zxid(stat.getMzxid())
                .zxid(stat.getPzxid());
    }
}
