package io.althing.compatibility.nacos;

import com.google.protobuf.ByteString;
import io.althing.compatibility.CallSequences;
import io.althing.compatibility.CallSequences.Step;
import io.althing.compatibility.HttpResults;
import io.althing.protocol.nacos.wire.Payload;
import io.althing.protocol.nacos.wire.PayloadMarshaller;
import io.althing.testkit.process.Polling;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/// Sends the messages of Nacos' clients. It has no cache, and returns each field.
final class NacosWireClient implements CallSequences.Client, StreamObserver<Payload> {
    private static final Pattern ID = Pattern.compile("\\$ENTRY(\\d)|\\$FILE");

    private final String tenant;
    private final int httpPort;
    private final ManagedChannel channel;
    private final StreamObserver<Payload> stream;

    /// The last push for each service.
    private final Map<String, Object> pushed = new ConcurrentHashMap<>();

    NacosWireClient(String tenant, int httpPort, int grpcPort) {
        this.tenant = tenant;
        this.httpPort = httpPort;
        channel = Grpc.newChannelBuilderForAddress("127.0.0.1", grpcPort, InsecureChannelCredentials.create())
                .build();
        call("ServerCheckRequest", "{}");
        stream = ClientCalls.asyncBidiStreamingCall(
                channel.newCall(
                        method("BiRequestStream/requestBiStream", MethodDescriptor.MethodType.BIDI_STREAMING),
                        CallOptions.DEFAULT),
                this);
        send(
                "ConnectionSetupRequest",
                Map.of(
                        "clientVersion",
                        "Nacos-Java-Client:v9.9.9",
                        "tenant",
                        tenant,
                        "labels",
                        Map.of("source", "sdk", "module", "naming")));
        Polling.await(
                "the connection is set up",
                () -> call("HealthCheckRequest", "{}").get("status").equals(200));
    }

    private static MethodDescriptor<Payload, Payload> method(String name, MethodDescriptor.MethodType type) {
        return MethodDescriptor.newBuilder(new PayloadMarshaller(), new PayloadMarshaller())
                .setFullMethodName(name)
                .setType(type)
                .build();
    }

    private static Payload payload(String type, String json) {
        return new Payload(type, "127.0.0.1", Map.of(), ByteString.copyFromUtf8(json));
    }

    private synchronized void send(String type, Map<String, ?> fields) {
        stream.onNext(payload(type, HttpResults.json(fields)));
    }

    private Map<String, Object> call(String type, String json) {
        Payload response = ClientCalls.blockingUnaryCall(
                channel,
                method("Request/request", MethodDescriptor.MethodType.UNARY),
                CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.MINUTES),
                payload(type, json));
        var body = (Map<?, ?>) HttpResults.parse(response.body().toStringUtf8());
        Map<String, Object> result = new LinkedHashMap<>(Map.of("status", body.get("resultCode")));
        result.put("type", response.type());
        result.put(body.get("resultCode").equals(200) ? "body" : "error", body);
        return result;
    }

    @Override
    public Map<String, Object> run(Step step) {
        String body = step.body().replace("$CASE", tenant);
        Map<String, Object> result = switch (step.method()) {
            case "GRPC" -> call(step.target(), body);
            case "PUSHED" -> Map.of("status", 200, "body", pushed);
            default ->
                HttpResults.send(
                        step.method(),
                        url(withIds(step.target())),
                        body,
                        "Content-Type",
                        "application/x-www-form-urlencoded",
                        "Long-Pulling-Timeout",
                        "30000",
                        "Long-Pulling-Timeout-No-Hangup",
                        "true");
        };
        return HttpResults.normalise(result, (name, value) -> switch (name) {
            case "id", "createTime", "modifyTime", "createdTime", "lastModifiedTime" -> "set";
            case "lastModified", "last-modified", "lastRefTime", "requestId" -> value.equals(0) ? value : "set";
            case "address" -> value.toString().replace(":" + httpPort, ":PORT");
            case "port" -> step.name().equals("nodes") && value.equals(httpPort) ? "PORT" : value;
            default ->
                value instanceof List<?> list
                        ? HttpResults.sorted(list, "port", "clusterName", "name", "dataId")
                        : value;
        });
    }

    private String url(String target) {
        return "http://127.0.0.1:" + httpPort + "/nacos" + target.replace("$CASE", tenant);
    }

    /// Replaces the placeholders of [NacosCalls#history] by this server's ids. An id that does not
    /// exist becomes one that no server has issued.
    private String withIds(String target) {
        return ID.matcher(target).replaceAll(found -> {
            String path = found.group(1) == null ? "/v3/admin/cs/config" : "/v3/admin/cs/history/list";
            var result = HttpResults.send(
                    "GET", url(path + "?namespaceId=$CASE&groupName=orders&dataId=app.yaml"), "", "Accept", "*/*");
            String id = HttpResults.at(
                    result,
                    found.group(1) == null ? "/body/data/id" : "/body/data/pageItems/" + found.group(1) + "/id");
            return id.isEmpty() ? "999999999" : id;
        });
    }

    @Override
    public void onNext(Payload push) {
        Object body = HttpResults.parse(push.body().toStringUtf8());
        if (push.type().equals("NotifySubscriberRequest")) {
            pushed.put(
                    HttpResults.at(body, "/serviceInfo/groupName") + "@@" + HttpResults.at(body, "/serviceInfo/name"),
                    body);
        } else if (push.type().equals("ConnectResetRequest")) {
            pushed.put("reset", true);
        }
        send(
                push.type().replace("Request", "Response"),
                Map.of("resultCode", 200, "requestId", HttpResults.at(body, "/requestId")));
    }

    @Override
    public void onError(Throwable error) {
        pushed.put("end", error.toString());
    }

    @Override
    public void onCompleted() {
        pushed.put("end", "completed");
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
