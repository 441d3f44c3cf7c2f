package io.althing.stacks.plugin;

import com.google.protobuf.ByteString;
import io.althing.api.mapping.StageFailures;
import io.althing.stacks.provider.PluginProcess;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tfplugin6.ProviderGrpc;
import tfplugin6.Tfplugin6.StopProvider;

/// The program that Terraform and OpenTofu start as Althing's provider.
public final class PluginMain {
    private static final int MAX_MESSAGE_BYTES = 64 << 20;

    private PluginMain() {}

    /// Serves the provider until the host (Terraform or OpenTofu) requests a shutdown or exits.
    public static void main(String[] arguments) throws IOException, GeneralSecurityException {
        Map<String, String> environment = System.getenv();
        if (!PluginProcess.COOKIE.getValue().equals(environment.get(PluginProcess.COOKIE.getKey()))) {
            System.err.println("This is a plugin. OpenTofu, or Terraform 1.0 and newer, starts it.");
            System.exit(1);
        }
        ServerCredentials credentials = InsecureServerCredentials.create();
        String announced = "";
        String client = environment.getOrDefault("PLUGIN_CLIENT_CERT", "");
        if (!client.isEmpty()) {
            var own = PluginCertificate.create();
            credentials = TlsServerCredentials.newBuilder()
                    .keyManager(
                            PluginCertificate.pem("CERTIFICATE", own.der()),
                            PluginCertificate.pem("PRIVATE KEY", own.privateKey()))
                    .trustManager(ByteString.copyFromUtf8(client).newInput())
                    .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                    .build();
            announced = Base64.getEncoder()
                    .withoutPadding()
                    .encodeToString(own.der().toByteArray());
        }
        Path directory = Files.createTempDirectory(
                Path.of(environment.getOrDefault("PLUGIN_UNIX_SOCKET_DIR", System.getProperty("java.io.tmpdir"))),
                "plugin");
        Path socket = directory.resolve("socket");
        directory.toFile().deleteOnExit();
        socket.toFile().deleteOnExit();
        var end = new CompletableFuture<Boolean>();
        ProcessHandle.current()
                .parent()
                .ifPresent(host -> StageFailures.logFailure(host.onExit().thenRun(() -> end.complete(true))));
        Server server = serve(socket, credentials, () -> end.complete(true));
        System.out.println("1|6|unix|" + socket + "|grpc|" + announced);
        end.join();
        server.shutdownNow();
        System.exit(0);
    }

    private static Server serve(Path socket, ServerCredentials credentials, Runnable end) throws IOException {
        // Reuse the descriptor of StopProvider for Shutdown, because both have empty messages.
        var shutdown = ProviderGrpc.getStopProviderMethod().toBuilder()
                .setFullMethodName("plugin.GRPCController/Shutdown")
                .build();
        var controller = ServerServiceDefinition.builder("plugin.GRPCController")
                .addMethod(shutdown, ServerCalls.asyncUnaryCall((_, out) -> {
                    PluginService.send(out, StopProvider.Response.getDefaultInstance());
                    end.run();
                }));
        var loop =
                new MultiThreadIoEventLoopGroup(1, Thread.ofPlatform().daemon().factory(), NioIoHandler.newFactory());
        return NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket), credentials)
                .channelType(NioServerDomainSocketChannel.class)
                .bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop)
                .withChildOption(ChannelOption.SO_KEEPALIVE, null)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .addService(new PluginService(new AlthingProvider(null)))
                .addService(controller.build())
                .build()
                .start();
    }
}
