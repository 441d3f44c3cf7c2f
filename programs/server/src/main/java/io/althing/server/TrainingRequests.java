package io.althing.server;

import static io.althing.server.TrainingConnection.field;
import static io.althing.server.TrainingConnection.framed;
import static io.althing.server.TrainingConnection.hex;
import static io.althing.server.TrainingConnection.int32;
import static io.althing.server.TrainingConnection.shortFramed;

import io.althing.platform.endpoint.OwnPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// Does what the clients of each protocol do first: it registers, subscribes, writes, reads and
/// locks. [AotTraining] runs this, so that the ahead-of-time cache has the classes and the lambdas
/// of those requests. A member that had to load them for its first client would stall an event loop
/// or the apply thread, and with it other clients.
///
/// @param server a new cluster of one member, with all protocols and without authentication
public record TrainingRequests(AlthingServer server) {
    private static final String OWN = """
            GET /metrics
            GET /health
            GET /readyz
            POST /terraform/state/training {"version":4,"serial":1,"lineage":"training"}
            GET /terraform/state/training
            """;
    private static final String CONSUL = """
            GET /v1/status/leader
            GET /v1/agent/self
            PUT /v1/kv/training a
            PUT /v1/kv/training b
            GET /v1/kv/training?recurse&index=1&wait=1s
            PUT /v1/agent/service/register {"ID":"one","Name":"training","Port":1,"Check":{"TTL":"1h"}}
            PUT /v1/agent/check/pass/service:one
            GET /v1/catalog/services
            GET /v1/health/service/training?passing&index=1&wait=1s
            PUT /v1/session/create {"TTL":"1h","Checks":[]}
            PUT /v1/agent/service/deregister/one
            """;
    private static final String APOLLO = """
            GET /services/config
            POST NAMESPACE/items {"key":"a","value":"b"}
            POST NAMESPACE/items {"key":"c","value":"d"}
            POST NAMESPACE/releases {"releaseTitle":"training"}
            GET /configs/training/default/application
            GET /configfiles/json/training/default/application
            GET /notifications/v2?appId=training&cluster=default&notifications=NOTIFICATIONS
            """.replace(
                    "NAMESPACE", "/openapi/v1/envs/default/apps/training/clusters/default/namespaces/application")
            .replace("NOTIFICATIONS", "%5B%7B%22namespaceName%22:%22application%22,%22notificationId%22:-1%7D%5D");
    private static final String NACOS = """
            POST /nacos/v1/cs/configs?dataId=a&group=training&content=a
            POST /nacos/v1/cs/configs?dataId=a&group=training&content=b
            GET /nacos/v1/cs/configs?dataId=a&group=training
            POST /nacos/v1/cs/configs/listener?Listening-Configs=a%02training%02old%01
            POST /nacos/v1/ns/instance?serviceName=old&ip=127.0.0.1&port=1
            PUT /nacos/v1/ns/instance/beat?serviceName=old&ip=127.0.0.1&port=1
            GET /nacos/v1/ns/instance/list?serviceName=old
            """;
    private static final String NACOS_GRPC =
            """
            HealthCheckRequest {}
            ConfigQueryRequest {"dataId":"a","group":"training"}
            ConfigBatchListenRequest {"listen":true,"configListenContexts":[{"dataId":"a","group":"training"}]}
            ConfigPublishRequest {"dataId":"a","group":"training","content":"c"}
            SubscribeServiceRequest {SERVICE,"subscribe":true}
            InstanceRequest {SERVICE,"type":"registerInstance","instance":{"ip":"127.0.0.1","port":1}}
            ServiceQueryRequest {SERVICE}
            ServiceListRequest {"namespace":"public","pageNo":1,"pageSize":10}
            """.replace("SERVICE", "\"serviceName\":\"new\",\"groupName\":\"DEFAULT_GROUP\",\"namespace\":\"public\"");
    private static final String KUBERNETES = """
            GET /api
            GET /apis
            GET /api/v1/namespaces/default
            POST MAPS {"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","labels":{"a":"b"}}}
            PUT MAPS/a {"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a"},"data":{"a":"b"}}
            GET MAPS?watch=true
            """.replace("MAPS", "/api/v1/namespaces/default/configmaps");
    private static final String REDIS = """
            CLIENT SETNAME training
            INFO
            SET lock a NX PX 60000
            GET lock
            INCR number
            HSET hash a b
            PEXPIRE hash 60000
            EVAL if(redis.call('get',KEYS[1])==ARGV[1])then\treturn(redis.call('del',KEYS[1]))end 1 lock a
            SCRIPT LOAD return(redis.call('publish','channel','a'))
            PUBLISH channel a
            HELLO 3
            SUBSCRIBE channel
            """;

    /// Sends all requests, one after the other.
    ///
    /// @throws IOException if a request fails
    public void send() throws IOException {
        http(TrainingConnection.to(server.clientAddresses().getFirst()), OWN);
        http(connect("consul"), CONSUL);
        http(connect("apollo"), APOLLO);
        http(connect("nacos"), NACOS);
        http(connectWithTls("kubernetes"), KUBERNETES);
        nacos();
        redis();
        zooKeeper();
        seata();
        classicRocketMq();
        rocketMq();
    }

    private TrainingConnection connect(String protocol) throws IOException {
        return TrainingConnection.to(server.protocolAddresses(protocol).getFirst());
    }

    /// A protocol's port for gRPC is its last one.
    private TrainingConnection.Grpc connectWithGrpc(String protocol) {
        return new TrainingConnection.Grpc(server.protocolAddresses(protocol).getLast());
    }

    private TrainingConnection connectWithTls(String protocol) throws IOException {
        OwnPorts ports = server.context().find(OwnPorts.class).orElseThrow();
        InetSocketAddress address = server.protocolAddresses(protocol).getFirst();
        try {
            var trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            trusted.setCertificateEntry("member", ports.certificates().join().getLast());
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            var tls = SSLContext.getInstance("TLS");
            tls.init(null, trust.getTrustManagers(), null);
            return new TrainingConnection(tls.getSocketFactory().createSocket(address.getAddress(), address.getPort()));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot trust the member's certificate", e);
        }
    }

    private static void http(TrainingConnection connection, String requests) throws IOException {
        try (connection) {
            for (String request : requests.lines().toList()) {
                connection.http(request);
            }
        }
    }

    private void nacos() throws IOException {
        try (var nacos = connectWithGrpc("nacos")) {
            nacos.call("Request/request", false, payload("ServerCheckRequest {}"), "\"resultCode\":200");
            nacos.call(
                    "BiRequestStream/requestBiStream",
                    true,
                    payload("ConnectionSetupRequest {\"abilityTable\":{}}"),
                    "SetupAck");
            for (String request : NACOS_GRPC.lines().toList()) {
                nacos.call("Request/request", false, payload(request), "\"resultCode\":200");
            }
        }
    }

    private static String payload(String typeAndJson) {
        String[] parts = typeAndJson.split(" ", 2);
        return field(2, field(3, parts[0])) + field(3, field(2, parts[1]));
    }

    private void redis() throws IOException {
        try (var redis = connect("redis")) {
            for (String command : REDIS.lines().toList()) {
                String[] words = command.split(" ", -1);
                var request = new StringBuilder("*" + words.length + "\r\n");
                for (String word : words) {
                    request.append("$" + word.length() + "\r\n" + word + "\r\n");
                }
                String reply = redis.call(request + "*1\r\n$4\r\nPING\r\n", "^(.*?)\\+PONG\r\n")
                        .group(1);
                if (reply.startsWith("-")) {
                    throw new IOException("the command " + command + " has failed: " + reply);
                }
            }
        }
    }

    private void zooKeeper() throws IOException {
        String open = int32(1) + int32(31) + framed("world") + framed("anyone");
        String node = framed("/training");
        String anyVersion = int32(-1);
        String watch = "\1";
        String[] requests = {
            int32(1) + node + framed("a") + open + int32(0), // create
            int32(3) + node + watch, // exists
            int32(4) + node + watch, // getData
            int32(12) + node + watch, // getChildren2
            int32(15) + framed("/training/lock-") + framed("") + open + int32(3), // create2, ephemeral and sequential
            int32(5) + node + framed("b") + anyVersion, // setData
            int32(8) + node + "\0", // getChildren
            int32(2) + framed("/training/lock-0000000000") + anyVersion, // delete
            int32(-11) // closeSession
        };
        try (var zooKeeper = connect("zookeeper")) {
            zooKeeper.call(
                    framed(hex("00".repeat(12)) + int32(10_000) + hex("00".repeat(8)) + framed("\0".repeat(16))),
                    ".{40}");
            for (int i = 0; i < requests.length; i++) {
                // A response has the id of its request, a zxid, and the error 0.
                String id = "ID_" + i;
                zooKeeper.call(framed(id + requests[i]), id + ".{8}\\x00{4}");
            }
        }
    }

    private void seata() throws IOException {
        String client = shortFramed("2.0.0") + shortFramed("training") + shortFramed("group") + shortFramed("");
        try (var seata = connect("seata")) {
            seata(seata, 101, client, "\\x00\\x66"); // register a transaction manager
            seata(seata, 103, client + framed("database"), "\\x00\\x68"); // register a resource manager
            for (String type : new String[] {"\0", "\1"}) { // AT and TCC
                String xid = shortFramed(
                        seata(seata, 1, int32(60_000) + shortFramed("order"), "\\x00\\x02\\x01\\x00..([!-~]+)\\x00")
                                .group(1));
                String branch = xid + type + shortFramed("database") + framed("orders:1") + framed("");
                seata(seata, 11, branch, "\\x00\\x0c\\x01");
                // The commit calls the branch. That call has its id, the type 3, the xid, and the branch's id.
                MatchResult call =
                        seata(seata, 7, xid + shortFramed(""), "(.{4})\\x00\\x03" + Pattern.quote(xid) + "(.{8})");
                seata.call(seataFrame(1, call.group(1), 4, hex("0100") + xid + call.group(2) + "\5"), "");
            }
            seata.call("", "\\x00\\x08\\x01");
        }
    }

    private static MatchResult seata(TrainingConnection seata, int type, String body, String expected)
            throws IOException {
        return seata.call(seataFrame(0, int32(type), type, body), expected);
    }

    /// A frame has the magic number and the version, two lengths, its kind, the codec, no compression,
    /// an id, and the message with its type.
    private static String seataFrame(int kind, String id, int type, String body) {
        return hex("dada01") + int32(18 + body.length()) + hex("0010") + (char) kind + hex("0100") + id + "\0"
                + (char) type + body;
    }

    private void classicRocketMq() throws IOException {
        String queue = "'topic':'training','queueId':'0','consumerGroup':'training'";
        try (var broker = connect("rocketmq")) {
            classic(broker, 17, "'topic':'training','readQueueNums':'1','writeQueueNums':'1','perm':'6'", "");
            classic(broker, 105, "'topic':'training'", "");
            classic(
                    broker,
                    34,
                    "",
                    "{'clientID':'training','consumerDataSet':[{'groupName':'training','subscriptionDataSet':"
                            + "[{'topic':'training','subString':'*'}]}]}");
            classic(broker, 38, "'consumerGroup':'training'", "");
            classic(broker, 310, "'a':'training','b':'training','e':'0','f':'0'", "message");
            classic(broker, 11, queue + ",'queueOffset':'0','maxMsgNums':'1','sysFlag':'4','subscription':'*'", "");
            classic(broker, 15, queue + ",'commitOffset':'1'", "");
            classic(broker, 14, queue, "");
        }
    }

    private static void classic(TrainingConnection broker, int code, String fields, String body) throws IOException {
        String header = "{'code':" + code + ",'language':'JAVA','version':0,'opaque':" + code
                + ",'flag':0,'extFields':{" + fields + "}}";
        broker.call(framed(framed(header.replace('\'', '"')) + body.replace('\'', '"')), "\"code\":0\\b");
    }

    private void rocketMq() throws IOException {
        String service = "apache.rocketmq.v2.MessagingService/";
        String isOk = hex("08a09c01");
        String topic = field(1, field(2, "training"));
        // The id of the message, the encoding IDENTITY, and the type NORMAL.
        String properties = field(3, field(3, "one") + hex("28013001"));
        try (var broker = connectWithGrpc("rocketmq")) {
            String endpoints = field(2, field(2, field(1, "127.0.0.1") + hex("1001")));
            broker.call(service + "QueryRoute", false, topic + endpoints, isOk);
            // The settings of a producer.
            broker.call(service + "Telemetry", true, field(2, hex("0801") + field(5, topic)), isOk);
            broker.call(service + "Heartbeat", false, "", isOk);
            broker.call(service + "SendMessage", false, field(1, topic + properties + field(4, "message")), isOk);
        }
    }
}
