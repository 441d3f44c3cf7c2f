package io.althing.protocol.seata.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.platform.endpoint.CertificateUser;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.usage.ClientMeter;
import io.althing.store.command.AuthChange;
import io.althing.store.data.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UndoLogDeletionTest {
    @Test
    void aUserWhoClaimsTheDatabaseOfAnotherDoesNotTakeItsRequest() {
        try (var member = new SoloMember();
                var context = new ProtocolContext(member, TestOptions.DEFAULT)) {
            for (AuthChange change : List.of(
                    new AuthChange.AddUser("root", ""),
                    new AuthChange.GrantRole("root", "root"),
                    new AuthChange.AddUser("shop", ""),
                    new AuthChange.AddUser("bank", ""),
                    new AuthChange.Enable(Bytes.utf8("key")))) {
                var applied = new CompletableFuture<Object>();
                member.write(change, applied::complete);
                applied.join();
            }
            var environment = SeataEnvironment.start(context);
            List<EmbeddedChannel> channels = Stream.of("shop", "bank", "bank")
                    .map(user -> {
                        var channel = new EmbeddedChannel();
                        var connection = new ClientConnectionHandler(
                                environment,
                                new ClientConnection("127.0.0.1", new CertificateUser(user, 0), ClientMeter.NONE),
                                channel);
                        environment.participants().add(connection, List.of("jdbc:h2:mem:bank"));
                        return channel;
                    })
                    .toList();

            environment.participants().deleteOldUndoLogs();

            channels.forEach(EmbeddedChannel::runPendingTasks);
            assertThat(channels)
                    .extracting(each -> each.outboundMessages().size())
                    .containsExactly(1, 1, 0);
        }
    }

    /// The leader may have the protocol off, or no connection to the application.
    @Test
    void aFollowerTellsItsApplicationsToDeleteOldUndoLogs() {
        try (var member = new SoloMember();
                var context = new ProtocolContext(member, TestOptions.DEFAULT)) {
            member.leaderId = SoloMember.ID + 1;
            var environment = SeataEnvironment.start(context);
            var channel = new EmbeddedChannel();
            var connection = new ClientConnectionHandler(
                    environment,
                    new ClientConnection("127.0.0.1", new CertificateUser("", 0), ClientMeter.NONE),
                    channel);
            environment.participants().add(connection, List.of("jdbc:h2:mem:bank", "reserve"));

            environment.participants().deleteOldUndoLogs();

            channel.runPendingTasks();
            assertThat(channel.outboundMessages()).hasSize(1);
            assertThat(channel.<ByteBuf>readOutbound().toString(StandardCharsets.ISO_8859_1))
                    .contains("jdbc:h2:mem:bank");
        }
    }
}
