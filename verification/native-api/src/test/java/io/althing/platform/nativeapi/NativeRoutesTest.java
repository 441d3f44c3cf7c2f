package io.althing.platform.nativeapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NativeRoutesTest {
    @Test
    void everyRouteCallsAMethodOfTheSameType() {
        Map<String, MethodDescriptor.MethodType> served = new TreeMap<>();
        try (SoloMember member = new SoloMember();
                ProtocolContext context = new ProtocolContext(member, TestOptions.DEFAULT);
                Protocol protocol = NativeFixture.start(context)) {
            protocol.services()
                    .forEach(service -> service.getMethods().stream()
                            .map(ServerMethodDefinition::getMethodDescriptor)
                            .forEach(method -> served.put(method.getFullMethodName(), method.getType())));
            assertThat(protocol.jsonRoutes())
                    .hasSize(59)
                    .allSatisfy(route -> assertThat(served)
                            .containsEntry(
                                    route.method().getFullMethodName(),
                                    route.method().getType()));
        }
    }
}
