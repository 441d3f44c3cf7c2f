package io.althing.compatibility.rocketmq;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Subscription;
import apache.rocketmq.v2.TelemetryCommand;
import io.althing.compatibility.rocketmq.GrpcSteps.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.rocketmq.shaded.com.google.protobuf.ByteString;
import org.apache.rocketmq.shaded.com.google.protobuf.Descriptors.FieldDescriptor;
import org.apache.rocketmq.shaded.com.google.protobuf.Message;
import org.apache.rocketmq.shaded.io.grpc.CallOptions;
import org.apache.rocketmq.shaded.io.grpc.Channel;
import org.apache.rocketmq.shaded.io.grpc.ClientInterceptors;
import org.apache.rocketmq.shaded.io.grpc.Metadata;
import org.apache.rocketmq.shaded.io.grpc.MethodDescriptor;
import org.apache.rocketmq.shaded.io.grpc.StatusRuntimeException;
import org.apache.rocketmq.shaded.io.grpc.stub.ClientCalls;
import org.apache.rocketmq.shaded.io.grpc.stub.MetadataUtils;
import org.apache.rocketmq.shaded.io.grpc.stub.StreamObserver;

/// Sends the requests of one client to one server, without the checks of RocketMQ's own client, and
/// returns each field of the responses.
final class GrpcSession implements AutoCloseable, StreamObserver<TelemetryCommand> {
    private final Channel channel;
    private final StreamObserver<TelemetryCommand> telemetry;
    private final CompletableFuture<TelemetryCommand> settings = new CompletableFuture<>();

    /// The values of the placeholders in requests.
    private final Map<String, Object> known = new HashMap<>();

    /// Registers as a simple consumer, which may also send.
    ///
    /// @param name the name of the client, of its topic and of its group
    GrpcSession(Channel server, String name, long nowSeconds) throws Exception {
        var headers = new Metadata();
        Map.of("x-mq-client-id", name, "x-mq-language", "JAVA", "x-mq-client-version", "5.2.0")
                .forEach((key, value) -> headers.put(Metadata.Key.of(key, Metadata.ASCII_STRING_MARSHALLER), value));
        channel = ClientInterceptors.intercept(server, MetadataUtils.newAttachHeadersInterceptor(headers));
        known.putAll(Map.of("$TOPIC", name, "$GROUP", name, "$ID", name, "$NOW", nowSeconds, "$SOON", nowSeconds + 4));
        telemetry = MessagingServiceGrpc.newStub(channel).telemetry(this);
        telemetry.onNext(TelemetryCommand.newBuilder()
                .setSettings(Settings.newBuilder()
                        .setClientType(ClientType.SIMPLE_CONSUMER)
                        .setSubscription(Subscription.newBuilder()
                                .setGroup(Resource.newBuilder().setName(name))))
                .build());
        settings.get(1, TimeUnit.MINUTES);
    }

    /// Returns the fields of the response, with the name of its status as `code`. The parts of a
    /// streamed response are joined.
    Map<String, Object> run(Step step) {
        @SuppressWarnings("unchecked") // All methods of the service have Protobuf messages.
        var method =
                (MethodDescriptor<Message, Message>) MessagingServiceGrpc.getServiceDescriptor().getMethods().stream()
                        .filter(each -> step.method().equals(each.getBareMethodName()))
                        .findFirst()
                        .orElseThrow();
        var empty =
                ((MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller()).getMessagePrototype();
        Message request = build(empty.newBuilderForType(), step.fields());
        Map<String, Object> result = new TreeMap<>();
        List<Object> messages = new ArrayList<>();
        try {
            var options = CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES);
            ClientCalls.blockingServerStreamingCall(channel, method, options, request)
                    .forEachRemaining(part -> {
                        result.putAll(fields(part));
                        if (result.containsKey("message")) {
                            messages.add(result.remove("message"));
                        }
                    });
        } catch (StatusRuntimeException e) {
            return Map.of("code", "gRPC's " + e.getStatus().getCode());
        }
        result.put("code", Objects.requireNonNullElse(result.remove("status"), "none"));
        result.put("messages", messages);
        return result;
    }

    private Message build(Message.Builder builder, Map<?, ?> fields) {
        fields.forEach((name, value) -> {
            FieldDescriptor field = builder.getDescriptorForType().findFieldByName(name.toString());
            if (value instanceof List<?> elements) {
                elements.forEach(each -> builder.addRepeatedField(field, convert(builder, field, each)));
            } else if (field != null) {
                builder.setField(field, convert(builder, field, value));
            }
        });
        return builder.build();
    }

    private Object convert(Message.Builder parent, FieldDescriptor field, Object given) {
        Object value = known.getOrDefault(given.toString(), given);
        return switch (field.getJavaType()) {
            case MESSAGE -> build(parent.newBuilderForField(field), (Map<?, ?>) value);
            case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown((Integer) value);
            case BYTE_STRING -> ByteString.copyFromUtf8(value.toString());
            // The boundary of a placeholder is a text. Its length then serves as the number.
            case LONG -> value instanceof String text ? (Object) (long) text.length() : value;
            default -> value;
        };
    }

    private Map<String, Object> fields(Message message) {
        Map<String, Object> fields = new TreeMap<>();
        if (message instanceof apache.rocketmq.v2.Message) {
            fields.put("user_properties", Map.of());
        }
        message.getAllFields().forEach((field, value) -> fields.put(field.getName(), normalise(field, value)));
        return fields;
    }

    private Object normalise(FieldDescriptor field, Object value) {
        switch (field.getName()) {
            case "message_id" -> known.put("$ID", value);
            case "receipt_handle" -> known.put("$HANDLE", value);
            case "transaction_id" -> known.put("$TRANSACTION", value);
            default -> {}
        }
        if (field.getName().matches("receipt_handle|recall_handle|transaction_id|store_timestamp|invisible_duration")
                || field.getFullName().endsWith("Response.delivery_timestamp")) {
            return "set";
        }
        return switch (value) {
            case apache.rocketmq.v2.Status status -> status.getCode().name();
            case List<?> entries
            when field.isMapField() ->
                entries.stream()
                        .map(entry -> fields((Message) entry))
                        .collect(Collectors.toMap(entry -> entry.get("key"), entry -> entry.get("value")));
            case List<?> list ->
                list.stream().map(each -> normalise(field, each)).toList();
            case Message inner -> fields(inner);
            case ByteString bytes -> bytes.toStringUtf8();
            default -> value.toString();
        };
    }

    @Override
    public void onNext(TelemetryCommand command) {
        settings.complete(command);
    }

    @Override
    public void onError(Throwable cause) {
        settings.completeExceptionally(cause);
    }

    @Override
    public void onCompleted() {}

    @Override
    public void close() {
        telemetry.onCompleted();
    }
}
