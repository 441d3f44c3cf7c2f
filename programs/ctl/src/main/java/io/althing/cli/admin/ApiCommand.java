package io.althing.cli.admin;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.JsonInput;
import io.althing.client.Althing;
import io.grpc.MethodDescriptor;
import java.io.InputStream;

/// The command `api`. It makes any unary call of the native API, so that a new administrative call
/// needs no code in the SDK or in `ctl`. Both messages have protobuf's JSON mapping.
final class ApiCommand extends ClusterCommand {
    private final Argument<String> name = parameter("SERVICE.METHOD", "as in the .proto files");
    private final Argument<String> body = optionalParameter("JSON", "the request; empty by default", "{}");

    @Override
    protected void execute(Althing althing) throws InvalidProtocolBufferException {
        var method = method();
        Message.Builder request = method.parseRequest(InputStream.nullInputStream()).toBuilder();
        try {
            JsonFormat.parser().merge(body.get(), request);
        } catch (InvalidProtocolBufferException e) {
            throw CommandFailure.misused("the request is invalid, so nothing was sent: " + e.getMessage());
        }
        Message response = althing.call(method, request.build()).await();
        String text = JsonFormat.printer().preservingProtoFieldNames().print(response);
        commonOptions.print(text, Json.from(JsonInput.parse(text)));
    }

    @SuppressWarnings("unchecked") // All generated methods exchange messages.
    private MethodDescriptor<Message, Message> method() {
        int dot = name.get().indexOf('.');
        try {
            Class<?> service = Class.forName("io.althing.api.v1." + name.get().substring(0, Math.max(0, dot)) + "Grpc");
            return (MethodDescriptor<Message, Message>)
                    service.getMethod("get" + name.get().substring(dot + 1) + "Method")
                            .invoke(null);
        } catch (ReflectiveOperationException _) {
            throw CommandFailure.misused("the native API has no call " + name + ": write a name such as Services.List");
        }
    }
}
