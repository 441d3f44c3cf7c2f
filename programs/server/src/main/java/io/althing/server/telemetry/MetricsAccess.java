package io.althing.server.telemetry;

import io.althing.cli.diagnostics.MetricsSample;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.TokenCallers;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.permission.RouteAccess;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Decides which metrics a client may see while authentication is enabled. Thread-safe.
///
/// A sample is public if all its labels are on the list in this class. Other labels can reveal
/// users' data, such as the name of a topic, so their samples require read permission on the key
/// `althing/metrics`. Without it, a user of a team still gets the samples about its own data.
public final class MetricsAccess {
    /// The key that a user must be allowed to read to see all samples.
    private static final KeyRange PERMISSION = KeyRange.single(Bytes.utf8("althing/metrics"));

    /// The labels that anyone may see. Their values come from the code or the settings, or identify
    /// members.
    private static final Set<String> PUBLIC_LABELS = Set.of(("From Local Reason Remote To access alarm api budget class"
                    + " client_api_version cluster_version code controller"
                    + " datacenter directory etcd_server_id etcd_server_version feature gc grpc_code"
                    + " grpc_method grpc_service grpc_type hash"
                    + " kind lane le limit name op outcome phase protocol queue reason role"
                    + " server_id server_version side stage state status"
                    + " success type url version")
            .split(" ", -1));

    /// In these samples, the label `name` has a name that root has chosen.
    private static final Pattern NAMED_BY_ROOT = Pattern.compile("althing_migration_\\w+\\{");

    private static final Pattern FAMILY = Pattern.compile("(?:# \\w+ )?(\\w+)");
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");
    /// How long to wait for a login before only the public metrics are shown. A member without a
    /// leader cannot check a password, and that is when its metrics are needed most.
    private static final long LOGIN_SECONDS_MAX = 2;

    private static final Set<ErrorKind> REFUSED_LOGIN = Set.of(ErrorKind.UNAUTHENTICATED, ErrorKind.RESOURCE_EXHAUSTED);

    private final ProtocolContext context;
    private final TokenCallers callers;
    private final MetricsPage metrics;

    /// What one client may see.
    public sealed interface Audience {
        /// The client sees all samples, or only the public ones.
        enum Common implements Audience {
            COMPLETE,
            PUBLIC
        }

        /// The client sees the public samples, those of its team's usage, and those about the data that it may read.
        record OfTeam(Caller caller, Team team) implements Audience {}
    }

    public MetricsAccess(ProtocolContext context, MetricsPage metrics) {
        this.metrics = metrics;
        this.context = context;
        this.callers = new TokenCallers(context.member(), context.authentication("metrics"));
    }

    /// Determines which samples a client may see. An invalid token is treated like no token,
    /// because monitoring systems send the same token to all their targets.
    ///
    /// @return a future of the answer. It fails with `UNAUTHENTICATED` for a wrong password, and
    ///     with `RESOURCE_EXHAUSTED` after too many wrong passwords.
    public CompletableFuture<Audience> audienceOf(HttpHeaders headers, ClientConnection client) {
        Caller anonymous = context.authentication("metrics").anonymous();
        if (mayRead(anonymous)) {
            return CompletableFuture.completedFuture(Audience.Common.COMPLETE);
        }
        String token = TokenCallers.token(headers);
        if (context.authentication("metrics").diagnosisCaller(token) instanceof Caller caller) {
            return CompletableFuture.completedFuture(audienceOf(caller));
        }
        return callers.find(RouteAccess.USER, token, client)
                .thenApply(caller -> audienceOf(caller))
                .exceptionallyCompose(
                        failure -> token.contains(":") && REFUSED_LOGIN.contains(RequestErrors.kindOf(failure))
                                ? CompletableFuture.failedFuture(failure)
                                : CompletableFuture.completedFuture(Audience.Common.PUBLIC))
                .completeOnTimeout(Audience.Common.PUBLIC, LOGIN_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private Audience audienceOf(Caller caller) {
        if (mayRead(caller)) {
            return Audience.Common.COMPLETE;
        }
        // Monitoring without a login keeps the totals, also if its role belongs to a team.
        return !caller.isAnonymous() && context.member().store().auth().teams().ofCaller(caller) instanceof Team team
                ? new Audience.OfTeam(caller, team)
                : Audience.Common.PUBLIC;
    }

    private boolean mayRead(Caller caller) {
        return context.member().store().authorizer().checkRead(caller, PERMISSION) == null;
    }

    /// Returns the function that reduces the page of any member to what an audience may see. For a
    /// team, this method reads from the disk.
    public UnaryOperator<String> filterFor(Audience audience) {
        if (!(audience instanceof Audience.OfTeam(var caller, var team))) {
            return audience == Audience.Common.COMPLETE ? page -> page : page -> partOf(page, MetricsAccess::isPublic);
        }
        String own = metrics.textFor(caller);
        Set<String> replaced = own.lines().map(MetricsAccess::familyOf).collect(Collectors.toSet());
        var ofTeam = Pattern.compile("[{,]user=\"" + team.ownRole() + "\"");
        return page -> partOf(
                        page,
                        line -> !replaced.contains(familyOf(line))
                                && isPublic(ofTeam.matcher(line).replaceFirst("")))
                + own;
    }

    private static String partOf(String page, Predicate<String> isShown) {
        return page.lines()
                .filter(isShown)
                .map(line -> line.startsWith(MetricsPage.COMPLETE) ? MetricsPage.COMPLETE + " 0" : line)
                .collect(Collectors.joining("\n", MetricsSample.PARTIAL_NOTE, "\n"));
    }

    private static boolean isPublic(String line) {
        return line.startsWith("#")
                || !NAMED_BY_ROOT.matcher(line).lookingAt()
                        && LABEL.matcher(line).results().allMatch(label -> PUBLIC_LABELS.contains(label.group(1)));
    }

    /// Returns the name of the metric in a sample, or in a line with its help text or type.
    private static String familyOf(String line) {
        Matcher name = FAMILY.matcher(line);
        return name.lookingAt() ? name.group(1) : "";
    }
}
