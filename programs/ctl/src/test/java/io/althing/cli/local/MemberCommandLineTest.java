package io.althing.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class MemberCommandLineTest {
    @Test
    void aPortIsTakenIfAProcessListensAtTheAddressOfMembers() throws IOException {
        try (var other = new ServerSocket(0, 1, InetAddress.ofLiteral(LocalMember.HOST))) {
            assertThat(MemberCommandLine.isTaken(other.getLocalPort())).isTrue();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aPodThatListensAtItsOwnAddressLeavesThePortToTheMember() throws IOException {
        // This port is below the range from which the kernel assigns ports, so no connection takes it meanwhile.
        int port = 9_000;
        while (MemberCommandLine.isTaken(port)) {
            port++;
        }
        try (var _ = new ServerSocket(port, 1, InetAddress.ofLiteral("127.1.0.2"))) {
            assertThat(MemberCommandLine.isTaken(port)).isFalse();
        }
    }
}
