package io.althing.cli.coordination;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.LeaseId;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.admin.OpenSession;
import io.althing.client.error.AlthingException;
import io.althing.client.lease.LeaseState;
import io.althing.client.rpc.Answer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import picocli.CommandLine;

/// The commands `session list` and `session end`. A session is the lease under which a client holds
/// its locks.
public final class SessionCommands {
    private SessionCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of(
                        "list",
                        ListSessions::new,
                        "Show all sessions: their remaining time, what they hold and what they wait for."),
                Subcommand.of(
                        "end",
                        EndSession::new,
                        "End a session now: everything that it holds is released and granted to the next waiters. Its"
                                + " client"
                                + " learns of it with its next heartbeat."));
    }

    /// Returns a text such as `lock deploy, election boss and 3 more`.
    private static String words(List<OpenSession.Claim> claims, int most) {
        String some = claims.stream()
                .limit(most)
                .map(each -> Json.word(each.kind()) + " " + each.name())
                .collect(Collectors.joining(", "));
        return claims.size() > most ? some + " and " + (claims.size() - most) + " more" : some;
    }

    private static final class ListSessions extends ClusterCommand {
        /// How many sessions have their remaining time requested concurrently.
        private static final int AT_ONCE = 100;

        private static final int CLAIMS_SHOWN = 3;

        @Override
        protected void execute(Althing althing) {
            var parts = althing.coordinationAdmin().sessions().gather(Gatherers.windowFixed(AT_ONCE));
            listing(parts.flatMap(part -> rows(althing, part).stream()))
                    .json(row -> Json.from(row.session()).with("remainingSeconds", row.remainingSeconds()))
                    .fields("session", "user")
                    .column("OPEN FOR", row -> ResourceFormat.age(row.session().since()))
                    .column("LEFT", row -> row.remainingSeconds().map(seconds -> seconds + " s"))
                    .column("TTL", row -> row.session().ttl().toSeconds() + " s")
                    .fields("label")
                    .escaped(
                            "CLIENT", row -> ResourceFormat.client(row.session().client()))
                    .column("HOLDS", row -> words(row.session().holds(), CLAIMS_SHOWN))
                    .text("WAITS FOR", row -> words(row.session().waitsFor(), CLAIMS_SHOWN))
                    .printOr("there are no sessions");
        }

        private record Row(OpenSession session, Answer<Optional<LeaseState>> lease) {
            Optional<Long> remainingSeconds() {
                return known(lease).map(state -> state.remaining().toSeconds());
            }
        }

        /// Requests the leases of all these sessions concurrently.
        private static List<Row> rows(Althing althing, List<OpenSession> sessions) {
            return sessions.stream()
                    .map(each -> new Row(each, althing.leases().find(each.id())))
                    .toList();
        }

        /// Waits for the state of a session's lease. Returns empty if the request fails: the
        /// session may have ended meanwhile, or this user may not be allowed to see its keys.
        private static Optional<LeaseState> known(Answer<Optional<LeaseState>> left) {
            try {
                return left.await();
            } catch (AlthingException e) {
                return Optional.empty();
            }
        }
    }

    private static final class EndSession extends ClusterCommand {
        private static final int CLAIMS_NAMED = 10;

        private final Argument<String> id = parameter("ID");
        private final Confirmation confirmation = confirmation();

        @Override
        protected void execute(Althing althing) {
            long wanted = LeaseId.read(id.get());
            OpenSession session;
            // Check that the id belongs to a session. The request would also revoke an ordinary lease and delete
            // its keys.
            try (Stream<OpenSession> all = althing.coordinationAdmin().sessions()) {
                session = all.filter(each -> each.id() == wanted)
                        .findFirst()
                        .orElseThrow(() -> CommandFailure.failed("there is no session " + LeaseId.show(wanted)
                                + ", or you may not read what it holds; `session list` shows all sessions. Leases of"
                                + " keys are ended with `lease revoke`"));
            }
            String name = LeaseId.show(wanted)
                    + (session.label().isEmpty() ? "" : " (" + EscapedText.cell(session.label()) + ")");
            String holds =
                    session.holds().isEmpty() ? "nothing" : EscapedText.line(words(session.holds(), CLAIMS_NAMED));
            confirmation.ask("end the session " + name + ", which holds " + holds
                    + " and whose client learns of it only with its next heartbeat");
            althing.coordinationAdmin().endSession(wanted).await();
            commonOptions.print("ended session " + name + ", which held " + holds, "session", LeaseId.show(wanted));
        }
    }
}
