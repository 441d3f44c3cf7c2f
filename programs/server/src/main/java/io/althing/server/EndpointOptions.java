package io.althing.server;

import io.althing.platform.error.RequestErrors;
import io.althing.server.config.UsageException;
import io.althing.server.tls.CommandTls;
import io.althing.store.engine.FileErrors;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The connection options of the commands `status` and `wait-ready`: endpoints, timeout and TLS.
///
/// @param tls the TLS settings for all endpoints that do not start with `http://`; null if TLS is
///     not used
record EndpointOptions(
        List<String> addresses, Duration timeout, @Nullable CommandTls tls) {
    EndpointOptions {
        addresses = List.copyOf(addresses);
    }

    static EndpointOptions of(List<String> arguments, int timeoutSeconds) throws UsageException {
        List<String> addresses = new ArrayList<>();
        int seconds = timeoutSeconds;
        Path authorities = null;
        Path certificate = null;
        Path key = null;
        boolean isInsecure = false;
        for (int i = 0; i < arguments.size(); i++) {
            String flag = arguments.get(i);
            if (flag.equals("--insecure-skip-tls-verify")) {
                isInsecure = true;
                continue;
            }
            if (++i >= arguments.size()) {
                throw new UsageException("flag " + flag + " needs a value");
            }
            String value = arguments.get(i);
            switch (flag) {
                case "--endpoints" -> addresses.addAll(List.of(value.split(",")));
                case "--timeout" -> seconds = seconds(value);
                case "--cacert" -> authorities = Path.of(value);
                case "--cert" -> certificate = Path.of(value);
                case "--key" -> key = Path.of(value);
                default -> throw new UsageException("unknown flag " + flag);
            }
        }
        if (addresses.isEmpty()) {
            throw new UsageException("--endpoints is missing: give host:port,host:port");
        }
        boolean usesTls = authorities != null || certificate != null || key != null || isInsecure;
        boolean isTls = usesTls || addresses.stream().anyMatch(each -> each.startsWith("https://"));
        return new EndpointOptions(
                addresses,
                Duration.ofSeconds(seconds),
                isTls ? tls(new CommandTls.Files(authorities, certificate, key), isInsecure) : null);
    }

    private static CommandTls tls(CommandTls.Files files, boolean isInsecure) throws UsageException {
        if ((files.certificate() == null) != (files.key() == null)) {
            throw new UsageException("--cert and --key belong together: give both");
        }
        try {
            return CommandTls.of(files, isInsecure);
        } catch (IOException e) {
            throw new UsageException(FileErrors.explain(e));
        }
    }

    private static int seconds(String value) throws UsageException {
        try {
            return Integer.parseInt(value);
        } catch (NumberFormatException e) {
            throw new UsageException("--timeout must be a number of seconds, not " + value);
        }
    }

    ManagedChannel channel(String address) {
        String bare = address.replaceFirst("^https?://", "");
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget("dns:///" + bare);
        return tls == null || address.startsWith("http://")
                ? builder.usePlaintext().build()
                : builder.sslContext(tls.context()).build();
    }

    /// Returns whether a member rejected the call because authentication is enabled and the caller
    /// was not logged in.
    static boolean needsLogin(StatusRuntimeException failure) {
        return Objects.equals(failure.getStatus().getDescription(), RequestErrors.USER_EMPTY);
    }

    /// Returns the reason of a failed call: its status code, and the cause if TLS failed.
    static String reason(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException) {
                Throwable deepest = cause;
                while (deepest.getCause() != null) {
                    deepest = deepest.getCause();
                }
                return status.getCode() + ", TLS: " + deepest.getMessage();
            }
        }
        return status.getCode().toString();
    }
}
