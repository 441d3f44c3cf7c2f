package io.althing.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.ModuleResponse;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.Workspace;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A plug-in that only the newer program of [MixedVersionsTest] has. A member of the older
/// program would stop if the operation of this plug-in reached the log.
public final class AddedFeature implements Feature {
    /// A request for this page writes the operation. The page has [#ACCEPTED] or the error.
    static final String PAGE = "/added";

    static final String ACCEPTED = "accepted";

    private static final Machine MACHINE = new Machine();

    sealed interface Operation {}

    record Use() implements Operation {}

    record Used() implements ModuleResponse {}

    private static final class Machine extends TypedStateMachine<Operation> {
        Machine() {
            super(200, "added", Operation.class, List.of());
        }

        @Override
        protected Used execute(Operation operation, Workspace keys) {
            return new Used();
        }

        @Override
        protected List<RangePermission> permissionsOf(Operation operation, KeyspaceView keys) {
            return ONLY_CONTROLLERS;
        }
    }

    /// Writes the plug-in into a folder for the class path of a member, and returns that folder.
    static Path copyTo(Path folder) throws IOException {
        Path services = Files.createDirectories(folder.resolve("META-INF/services"));
        Files.writeString(services.resolve(Feature.class.getName()), AddedFeature.class.getName());
        for (Class<?> type : AddedFeature.class.getNestMembers()) {
            String name = type.getName().replace('.', '/') + ".class";
            Files.createDirectories(folder.resolve(name).getParent());
            try (InputStream in = type.getResourceAsStream("/" + name)) {
                Files.copy(in, folder.resolve(name));
            }
        }
        return folder;
    }

    @Override
    public String name() {
        return "added";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(MACHINE);
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        var state = context.access(MACHINE);
        var route = HttpRoute.ofPublic("GET", PAGE, exchange -> {
            var _ = state.write(Caller.ANONYMOUS, new Use(), Used.class)
                    .handle((_, failure) -> failure == null ? ACCEPTED : failure.toString())
                    .thenAccept(text -> exchange.respond(new DefaultFullHttpResponse(
                            HttpVersion.HTTP_1_1, HttpResponseStatus.OK, Unpooled.copiedBuffer(text, UTF_8))));
        });
        return new RunningFeature() {
            @Override
            public List<HttpRoute> httpRoutes() {
                return List.of(route);
            }
        };
    }
}
