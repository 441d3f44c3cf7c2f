package io.althing.bench.load;

import static io.althing.bench.client.GrpcClients.call;
import static io.althing.bench.harness.LoadSetting.VALUE_BYTES;

import com.google.protobuf.ByteString;
import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.MessagingGrpc;
import io.althing.bench.client.BlockingClients;
import io.althing.bench.client.GrpcClients;
import io.althing.bench.client.LoadSession;
import io.althing.bench.harness.Turn;
import io.althing.client.Althing;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.Topic;
import io.althing.client.messaging.TopicSettings;
import io.althing.testkit.load.LoadDriver.NumberedRequest;
import io.althing.testkit.redis.RespClient;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.SetDataRequest;

/// The requests for numbered items of one kind, which have names of 40 bytes.
///
/// @param batch the most items that one request adds
/// @param read fails if the item is missing
record LargeItems(int batch, Adder add, NumberedRequest read, NumberedRequest write) {
    private static final String TOPIC = "large";

    interface Adder {
        CompletionStage<?> send(int client, List<Integer> items);
    }

    private static String name(int item) {
        String digits = Integer.toString(item);
        return "item-" + "0".repeat(35 - digits.length()) + digits;
    }

    private static int batch(Turn turn) {
        return Math.clamp((1 << 20) / turn.count(VALUE_BYTES), 1, 100);
    }

    private static void requireFound(boolean isFound, int item) {
        if (!isFound) {
            throw new IllegalStateException("item " + item + " is missing");
        }
    }

    static LargeItems etcdKeys(Turn turn) {
        var stub = KVGrpc.newStub(GrpcClients.channel(turn, 0));
        IntFunction<PutRequest> put = item -> PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(name(item)))
                .setValue(ByteString.copyFrom(turn.randomValue()))
                .build();
        Adder add = (_, items) -> {
            var all = TxnRequest.newBuilder();
            items.forEach(item -> all.addSuccessBuilder().setRequestPut(put.apply(item)));
            return call(stub::txn, all.build());
        };
        NumberedRequest read = (_, item) -> {
            var get = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(name(item)));
            return call(stub::range, get.build()).thenAccept(found -> requireFound(found.getKvsCount() == 1, item));
        };
        return new LargeItems(batch(turn), add, read, (_, item) -> call(stub::put, put.apply(item)));
    }

    static LargeItems znodes(Turn turn) throws IOException {
        LoadSession session = ZooKeeperTraffic.session(turn, 0);
        NumberedRequest read =
                (_, item) -> session.request(OpCode.getData, new GetDataRequest("/" + name(item), false));
        Adder add = (client, items) -> {
            var all = new MultiOperationRecord();
            for (int item : items) {
                all.add(Op.create(
                        "/" + name(item), turn.randomValue(), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            }
            // The header of this response has no error code, so a read detects a failure.
            return session.request(OpCode.multi, all).thenCompose(_ -> read.send(client, items.getFirst()));
        };
        return new LargeItems(
                batch(turn),
                add,
                read,
                (_, item) ->
                        session.request(OpCode.setData, new SetDataRequest("/" + name(item), turn.randomValue(), -1)));
    }

    static LargeItems redisKeys(Turn turn) {
        var clients =
                new BlockingClients<>(turn, _ -> new RespClient(turn.cluster().port("redis", 0)));
        IntFunction<String> value = item -> {
            byte[] bytes = new byte[turn.count(VALUE_BYTES)];
            new SplittableRandom(item).nextBytes(bytes);
            return new String(bytes, StandardCharsets.ISO_8859_1);
        };
        Adder add = (client, items) -> clients.send(client, redis -> {
            List<String> words = new ArrayList<>(List.of("MSET"));
            items.forEach(item -> words.addAll(List.of(name(item), value.apply(item))));
            FloodLoad.command(redis, words.toArray(String[]::new));
        });
        NumberedRequest read = (client, item) -> clients.send(
                client, redis -> requireFound(redis.call("GET", name(item)).equals("$" + value.apply(item)), item));
        return new LargeItems(batch(turn), add, read, (client, item) -> add.send(client, List.of(item)));
    }

    /// Messages cannot be overwritten, so a write sends a new message.
    static LargeItems messages(Turn turn) {
        Althing althing = GrpcClients.sdk(turn);
        althing.messagingAdmin()
                .create(TopicSettings.of(TOPIC).retentionBytes(1L << 40))
                .await();
        Topic topic = althing.topic(TOPIC);
        var stub = MessagingGrpc.newStub(GrpcClients.channel(turn, 0));
        // Publish each message separately, because the messages of one PublishRequest share a row.
        Adder add = (_, items) -> {
            var commit = CommitRequest.newBuilder();
            items.forEach(_ -> commit.addMessagesBuilder()
                    .setTopic(TOPIC)
                    .setQueue(0)
                    .addMessagesBuilder()
                    .setBody(ByteString.copyFrom(turn.randomValue())));
            return call(stub::commit, commit.build());
        };
        NumberedRequest read = (_, item) -> topic.fetch(0, item, 1, 0, Duration.ZERO)
                .future()
                .thenAccept(found ->
                        requireFound(!found.isEmpty() && found.getFirst().offset() == item, item));
        return new LargeItems(
                batch(turn),
                add,
                read,
                (_, _) -> topic.publishTo(0, List.of(NewMessage.of(turn.randomValue())))
                        .future());
    }

    static LargeItems configMaps(Turn turn) throws IOException {
        var clients = HttpTraffic.kubernetes(turn);
        return new LargeItems(
                1,
                (client, items) ->
                        clients.send(client, http -> HttpTraffic.writeConfigMap(http, name(items.getFirst()), true)),
                (client, item) ->
                        clients.send(client, http -> http.call("GET", HttpTraffic.CONFIG_MAPS + "/" + name(item), "")),
                (client, item) -> clients.send(client, http -> HttpTraffic.writeConfigMap(http, name(item), false)));
    }
}
