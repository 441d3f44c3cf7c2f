package io.althing.platform.gateway;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.google.protobuf.InvalidProtocolBufferException;
import io.althing.format.json.InvalidJsonException;
import io.althing.fuzz.Corpus;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.platform.error.RequestException;
import io.althing.platform.grpc.JsonRoute;
import io.althing.platform.nativeapi.NativeModule;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.protocol.etcd.gateway.EtcdRoutes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/// JSON requests for all message types.
@Tag("extended")
class JsonGatewayFuzzTest {
    private static final List<JsonRoute> ROUTES = routes();

    private static List<JsonRoute> routes() {
        var module = new NativeModule();
        try (SoloMember member = new SoloMember();
                ProtocolContext context = new ProtocolContext(member, TestOptions.DEFAULT);
                Protocol own = module.start(context, new ProtocolSettings(module.settings(), Map.of()))) {
            return Stream.concat(EtcdRoutes.all().stream(), own.jsonRoutes().stream())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<byte[]> corpus() {
        return Corpus.of("json");
    }

    @MethodSource("corpus")
    @FuzzTest
    void aRequestIsTakenOrRefused(byte[] input) {
        String body = new String(input, StandardCharsets.UTF_8);
        JsonRoute route = ROUTES.get(Math.floorMod(body.hashCode(), ROUTES.size()));
        try {
            JsonGateway.requests(route, body);
        } catch (InvalidJsonException | InvalidProtocolBufferException | RequestException _) {
            // The response is 400 with a reason.
        }
    }

    @Test
    void slice() {
        Corpus.fuzz("json", this::aRequestIsTakenOrRefused);
    }
}
