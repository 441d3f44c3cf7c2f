package io.althing.acceptance.reach;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.reach.DocumentedMatrix.Cell;
import io.althing.acceptance.reach.client.ClientKind;
import io.althing.acceptance.reach.client.DownloadedClients;
import io.althing.acceptance.reach.client.ProbeProgram;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the real clients of all protocols in one JVM, and compares what works with one column of
/// docs/reference/reachability.md. The members must serve all protocols without authentication.
///
/// Each assertion is a *round*, in which every client writes, reads, and connects to each address
/// that the members advertise to it. All rounds use the same client objects.
///
/// For work on one client, `-Dreach.clients=apollo,seata` leaves out the others, and
/// `-Dreach.seconds=20` shortens the wait for a client that fails.
public final class ClientProbe implements AutoCloseable {
    private static final Path SOURCES = Path.of("src/test/resources/io/althing/acceptance/reach/downloaded");

    /// The time in which a client must succeed. It is long enough for a busy machine.
    private static final int SUCCESS_SECONDS = Integer.getInteger("reach.seconds", 180);

    /// The time for which a client is tried where the docs say that it fails.
    private static final int FAILURE_SECONDS = 15;

    private static final int MEMBERS = 3;

    private final Way way;
    private final Path folder;
    private final ChildProgram program;
    private final DocumentedMatrix documented = DocumentedMatrix.read();
    private final Set<ClientKind> clients = EnumSet.allOf(ClientKind.class);
    private final Set<ClientKind> failedWithoutAMember = EnumSet.noneOf(ClientKind.class);
    private @Nullable Process process;
    private int roundsWithoutAMember;

    private ClientProbe(Way way, Path folder, ChildProgram program) throws IOException {
        this.way = way;
        this.folder = folder;
        this.program = program;
        if (System.getProperty("reach.clients") instanceof String names) {
            clients.removeIf(each -> !List.of(names.split(",", -1)).contains(each.id()));
        }
    }

    /// Prepares a probe. Its process starts with the first round.
    ///
    /// @param parent the folder below which the probe keeps its files. Behind an HTTP proxy, it must
    ///     contain the certificate of the proxy's authority as `authority.pem`
    /// @param wrapper a command that runs the probe where the clients are, such as `nsenter`. The
    ///     files of this machine must be visible there
    /// @param entrances the addresses with which the clients are configured
    public static ClientProbe start(Path parent, Way way, List<String> wrapper, List<Entrance> entrances)
            throws IOException {
        Path folder = Files.createTempDirectory(parent, "probe");
        var program = ChildProgram.smallJvm(ProbeProgram.class.getName())
                .jvmOptions("-Xmx512m", "-Duser.home=" + folder, "--add-opens=java.base/java.lang=ALL-UNNAMED")
                .arguments(folder.toString())
                .arguments(
                        way == Way.HTTP_PROXY ? parent.resolve("authority.pem").toString() : "-")
                .arguments(entrances.stream().map(Entrance::argument).toList())
                .withoutEnvironment(name -> name.matches("(?i)(https?|all)_proxy"))
                .wrappedIn(wrapper)
                .errorsTo(folder.resolve("log"));
        return new ClientProbe(way, folder, program);
    }

    /// Leaves out clients, named as in the first column of the table, from all further rounds.
    public ClientProbe without(String... ids) {
        Stream.of(ids).map(ClientKind::of).forEach(clients::remove);
        return this;
    }

    /// Runs a round while all members are up.
    public void assertAsDocumented() throws IOException {
        round(false);
    }

    /// Runs a round while one of three members is stopped. Call this once for each member, because
    /// every client chooses for itself which member it uses.
    public void assertAsDocumentedWithoutAMember() throws IOException {
        round(true);
        if (++roundsWithoutAMember == MEMBERS) {
            assertThat(clients)
                    .as("clients that fail over through %s, although the docs say that they do not", way)
                    .noneMatch(
                            each -> cell(each) == Cell.WORKS_WITHOUT_FAILOVER && !failedWithoutAMember.contains(each));
        }
    }

    private Cell cell(ClientKind client) {
        return documented.cell(client.id(), way);
    }

    private boolean mustWork(ClientKind client, boolean lacksAMember) {
        return cell(client) == Cell.WORKS || (cell(client) == Cell.WORKS_WITHOUT_FAILOVER && !lacksAMember);
    }

    private void round(boolean lacksAMember) throws IOException {
        if (process == null) {
            DownloadedClients.prepare(folder, clients, each -> SOURCES.resolve(each.className() + ".java"));
            process = program.startPiped();
        }
        List<ClientKind> tried = clients.stream()
                .filter(each -> !lacksAMember || (cell(each) != Cell.FAILS && !failedWithoutAMember.contains(each)))
                .toList();
        String request = tried.stream()
                .map(each -> " " + each.id() + "=" + (mustWork(each, lacksAMember) ? SUCCESS_SECONDS : FAILURE_SECONDS))
                .collect(Collectors.joining("", lacksAMember ? "1" : "0", "\n"));
        process.outputWriter().append(request).flush();
        List<String> differences = new ArrayList<>();
        for (ClientKind client : tried) {
            String result = process.inputReader().readLine();
            if (result == null) {
                throw new IOException("the probe has ended: " + Files.readString(folder.resolve("log")));
            }
            System.out.println(way + (lacksAMember ? " without a member, " : ", ") + client.id() + ": " + result);
            if (result.equals(ProbeProgram.SUCCESS)) {
                if (cell(client) == Cell.FAILS) {
                    differences.add(client.id() + " works, although the docs say that it cannot");
                }
            } else if (mustWork(client, lacksAMember)) {
                differences.add(client.id() + " fails: " + result);
                // Later rounds would only wait for the same failure.
                clients.remove(client);
            } else if (lacksAMember) {
                failedWithoutAMember.add(client);
            }
        }
        assertThat(differences)
                .as("differences from the docs for %s%s", way, lacksAMember ? " while a member is stopped" : "")
                .isEmpty();
    }

    @Override
    public void close() {
        if (process != null) {
            ChildProgram.kill(process);
        }
    }
}
