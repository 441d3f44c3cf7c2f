package io.althing.cli.coordination;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.ConfirmOption;
import io.althing.cli.command.LeaseId;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.admin.OpenSession;
import io.althing.client.error.AlthingException;
import io.althing.client.lease.LeaseState;
import io.althing.client.rpc.Answer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/// The commands `session list` and `session end`. A session is the lease under which a client holds
/// its locks.
public final class SessionCommands {
    private SessionCommands() {}

    public static CommandLine of(Terminal terminal) {
        return CommandGroup.of(new ListSessions(terminal), new EndSession(terminal));
    }

    /// Returns a text such as `lock deploy, election boss and 3 more`.
    private static String words(List<OpenSession.Claim> claims, int most) {
        String some = claims.stream()
                .limit(most)
                .map(each -> ResourceKindOption.word(each.kind()) + " " + EscapedText.cell(each.name()))
                .collect(Collectors.joining(", "));
        return claims.size() > most ? some + " and " + (claims.size() - most) + " more" : some;
    }

    private static final class ListSessions extends ClusterCommand {
        /// How many sessions have their remaining time requested concurrently.
        private static final int AT_ONCE = 100;

        private static final int CLAIMS_SHOWN = 3;

        ListSessions(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("list", "Show all sessions: their remaining time, what they hold and what they wait for.");
        }

        @Override
        protected void execute(Althing althing) {
            try (Stream<OpenSession> all = althing.coordinationAdmin().sessions()) {
                Iterator<OpenSession> each = all.iterator();
                if (!each.hasNext()) {
                    commonOptions.printNote("there are no sessions");
                    return;
                }
                if (commonOptions.isStructured()) {
                    inParts(althing, each, (session, left) -> commonOptions.print(json(session, left)));
                    return;
                }
                try (TextTable textTable = commonOptions.table(
                        "SESSION", "USER", "OPEN FOR", "LEFT", "TTL", "LABEL", "HOLDS", "WAITS FOR")) {
                    inParts(althing, each, (session, left) -> textTable.row(cells(session, left)));
                }
            }
        }

        private interface SessionOutput {
            void write(OpenSession session, Optional<LeaseState> left);
        }

        private static void inParts(Althing althing, Iterator<OpenSession> all, SessionOutput output) {
            while (all.hasNext()) {
                List<OpenSession> some = new ArrayList<>();
                List<Answer<Optional<LeaseState>>> left = new ArrayList<>();
                while (all.hasNext() && some.size() < AT_ONCE) {
                    some.add(all.next());
                    left.add(althing.leases().find(some.getLast().id()));
                }
                for (int i = 0; i < some.size(); i++) {
                    output.write(some.get(i), known(left.get(i)));
                }
            }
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

        private static String[] cells(OpenSession session, Optional<LeaseState> left) {
            return new String[] {
                LeaseId.show(session.id()),
                session.user().isEmpty() ? "-" : EscapedText.cell(session.user()),
                ResourceFormat.age(session.since()),
                left.map(state -> state.remaining().toSeconds() + " s").orElse("-"),
                session.ttl().toSeconds() + " s",
                session.label().isEmpty() ? "-" : EscapedText.cell(session.label()),
                session.holds().isEmpty() ? "-" : words(session.holds(), CLAIMS_SHOWN),
                words(session.waitsFor(), CLAIMS_SHOWN)
            };
        }

        private static JsonObject json(OpenSession session, Optional<LeaseState> left) {
            JsonObject out = Json.object(
                    "session", LeaseId.show(session.id()), "user", session.user(), "label", session.label());
            ResourceFormat.addSince(out, session.since());
            left.ifPresent(state ->
                    out.addProperty("remainingSeconds", state.remaining().toSeconds()));
            out.addProperty("ttlSeconds", session.ttl().toSeconds());
            out.addProperty("lockDelaySeconds", session.lockDelay().toSeconds());
            out.add("holds", json(session.holds(), "token"));
            out.add("waitsFor", json(session.waitsFor(), "place"));
            return out;
        }

        private static JsonArray json(List<OpenSession.Claim> claims, String number) {
            JsonArray out = new JsonArray();
            claims.forEach(each -> out.add(Json.object(
                    "kind",
                    ResourceKindOption.word(each.kind()),
                    "name",
                    each.name(),
                    "owner",
                    each.owner(),
                    number,
                    each.token())));
            return out;
        }
    }

    private static final class EndSession extends ClusterCommand {
        private static final int CLAIMS_NAMED = 10;

        private String id = "";
        private final ConfirmOption confirmOption = new ConfirmOption();

        EndSession(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name(
                    "end",
                    "End a session now: everything that it holds is released and granted to the next waiters. Its"
                            + " client"
                            + " learns of it with its next heartbeat.");
            arguments.parameter("ID", value -> id = value);
            confirmOption.declare(arguments);
        }

        @Override
        protected void execute(Althing althing) {
            long wanted = LeaseId.read(id);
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
            String holds = session.holds().isEmpty() ? "nothing" : words(session.holds(), CLAIMS_NAMED);
            commonOptions.confirm(
                    "end the session " + name + ", which holds " + holds
                            + " and whose client learns of it only with its next heartbeat",
                    confirmOption.isConfirmed());
            althing.coordinationAdmin().endSession(wanted).await();
            commonOptions.print("ended session " + name + ", which held " + holds, "session", LeaseId.show(wanted));
        }
    }
}
