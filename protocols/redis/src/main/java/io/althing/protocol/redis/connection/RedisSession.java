package io.althing.protocol.redis.connection;

import static io.althing.feature.redis.state.command.RedisReplies.OK;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.bulk;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.command.RedisReplies.text;

import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.RedisResult;
import io.althing.feature.redis.state.command.RedisCommand;
import io.althing.feature.redis.state.command.RedisCommands;
import io.althing.feature.redis.state.command.RedisExecution;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.platform.encoding.Utf8Text;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.error.RequestException;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.redis.channel.SubscriberCounts;
import io.althing.protocol.redis.connection.PlannedReply.Known;
import io.althing.protocol.redis.wire.RespDecoder;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Holds the state that a connection keeps between commands, and dispatches each command. Use it
/// only on the connection's event loop. `CLIENT LIST` reads the volatile fields from other threads.
final class RedisSession {
    /// The estimated memory overhead of one word of a command, in addition to its bytes.
    private static final int WORD_BYTES = 32;

    private static final int DESCRIPTION_BYTES = 128;

    /// The commands whose operations can carry [SubscriberCounts].
    private static final Set<String> COUNTING = Set.of("eval", "evalsha", "exec");

    /// The commands that a RESP2 subscriber may send. In RESP2, it could not distinguish the
    /// replies to other commands from messages.
    private static final Set<String> WHILE_SUBSCRIBED =
            Set.of("subscribe", "psubscribe", "unsubscribe", "punsubscribe", "ping", "quit", "reset");

    final RedisEnvironment environment;
    final ClientConnection client;
    final ChannelSubscriptions subscriptions;
    final KeyTracking tracking;
    final long id;
    final long startNanos = System.nanoTime();

    volatile boolean isResp3;
    volatile int database;
    volatile String name = "";
    volatile String library = "";
    volatile String libraryVersion = "";

    /// The last successful login, or null if there is none.
    volatile @Nullable Caller login;

    private final RedisConnection connection;
    private final RedisTransaction transaction = new RedisTransaction(this);
    private @Nullable BlockingPop lastPop;
    private boolean wasAdmitted;

    private @Nullable AuthState rightsSource;
    private Caller rightsCaller = Caller.ANONYMOUS;
    private RedisRights rights = RedisRights.ALL;

    RedisSession(RedisEnvironment environment, ClientConnection client, RedisConnection connection) {
        this.environment = environment;
        this.client = client;
        this.connection = connection;
        this.id = environment.lastConnectionId.incrementAndGet();
        this.subscriptions = new ChannelSubscriptions(this, connection);
        this.tracking = new KeyTracking(this, connection);
    }

    /// Returns the user on whose behalf the connection acts now. Thread-safe.
    Caller caller() {
        Caller known = login;
        return known == null || !auth().isEnabled()
                ? environment.authentication.caller(null, client.certificateUser())
                : known;
    }

    void close() {
        subscriptions.close();
        tracking.stop();
        transaction.reset();
    }

    /// Returns the approximate memory that the transaction, the subscriptions and the tracked keys
    /// use.
    long heldBytes() {
        return transaction.sizeBytes() + subscriptions.sizeBytes() + tracking.sizeBytes();
    }

    int featureLevel() {
        return environment.context.member().store().membership().featureLevel();
    }

    AuthState auth() {
        return environment.context.member().store().auth();
    }

    /// Thread-safe, because the publishers of messages ask for the rights of subscribers.
    synchronized RedisRights rights() {
        AuthState auth = auth();
        Caller caller = caller();
        if (auth != rightsSource || !caller.equals(rightsCaller)) {
            rights = RedisRights.of(auth, caller);
            rightsSource = auth;
            rightsCaller = caller;
        }
        return rights;
    }

    boolean isAdmitted() {
        return environment.authentication.admits(RouteAccess.USER, caller());
    }

    boolean isStillAllowed() {
        return (!wasAdmitted || isAdmitted()) && subscriptions.areAllowed();
    }

    static long sizeOf(RedisWords words) {
        long bytes = 0;
        for (Bytes word : words.words()) {
            bytes += WORD_BYTES + word.length();
        }
        return bytes;
    }

    /// Returns the approximate size of the operation that this command will become.
    long plannedBytes(RedisWords words) {
        boolean mayCountSubscribers = !environment.hub.isEmpty() && COUNTING.contains(words.name());
        return sizeOf(words)
                + (mayLock(words) ? DESCRIPTION_BYTES : 0)
                + (mayCountSubscribers ? SubscriberCounts.BYTES_MAX : 0)
                + (long) WORD_BYTES * 2 * rights.ranges().size()
                + (words.name().equals("exec") ? transaction.sizeBytes() : 0);
    }

    /// Returns whether a command must run alone: it waits for the replies to all earlier commands,
    /// and later commands wait for its reply.
    static boolean needsOwnGroup(RedisWords words) {
        return MemberCommand.find(words.name()) instanceof MemberCommand command
                ? !command.isOfTransaction()
                : BlockingPop.isOne(words);
    }

    static PlannedReply orError(Supplier<PlannedReply> plan) {
        try {
            return plan.get();
        } catch (CommandException e) {
            return new Known(e.reply());
        } catch (RequestException e) {
            return new Known(RedisFailures.replyTo(e, false));
        }
    }

    PlannedReply plan(RedisWords words) {
        try {
            PlannedReply planned = dispatch(words);
            if (planned instanceof PlannedReply.Awaited(var operation, var reply, boolean counts) && mayLock(words)) {
                planned = new PlannedReply.Awaited(operation.withClient(description()), reply, counts);
            }
            return planned instanceof PlannedReply.Awaited awaited ? tracking.observed(awaited) : planned;
        } finally {
            if (!transaction.isOpen() && !words.name().equals("client")) {
                tracking.commandPlanned();
            }
        }
    }

    private static boolean mayLock(RedisWords words) {
        return switch (words.name()) {
            case "set" -> words.size() > 3;
            case "setnx", "msetnx", "eval", "evalsha", "exec" -> true;
            default -> false;
        };
    }

    /// Describes this connection as the holder of a lock. Feature level 1 cannot store that.
    private String description() {
        if (featureLevel() < FeatureLevel.SECOND) {
            return "";
        }
        Caller caller = caller();
        String text = client.address() + (caller.isAnonymous() ? "" : ", user " + caller.user());
        return Utf8Text.cut(name.isEmpty() ? text : text + ", " + name, DESCRIPTION_BYTES);
    }

    private PlannedReply dispatch(RedisWords words) {
        String label = words.name();
        MemberCommand own = MemberCommand.find(label);
        try {
            check(words, label, own);
        } catch (CommandException | RequestException e) {
            transaction.markAborted();
            throw e;
        }
        if (own != null) {
            return plan(own, words);
        }
        if (transaction.isOpen()) {
            return new Known(transaction.add(words));
        }
        if (BlockingPop.isOne(words)) {
            lastPop = new BlockingPop(this, connection, words);
            return lastPop.attempt();
        }
        return switch (label) {
            case "ping" -> new Known(ping(words));
            case "echo" -> new Known(bulk(words.get(1)));
            case "select" -> ok(() -> database = words.database(1, featureLevel()));
            case "unwatch" -> ok(transaction::reset);
            case "publish" ->
                awaited(
                        words,
                        result -> result.replies().getFirst() instanceof RedisReply.Failure failure
                                ? failure
                                : integer(environment.hub.receiversOf(words.get(1))));
            case "eval", "evalsha" ->
                new PlannedReply.Awaited(
                        RedisOperation.Execute.of(database, words, rights()),
                        result -> result.replies().getFirst(),
                        !environment.hub.isEmpty());
            case "srandmember", "hrandfield", "zrandmember", "randomkey" ->
                new PlannedReply.Awaited(
                        RedisOperation.Execute.of(database, words, rights())
                                .withSeed(ThreadLocalRandom.current().nextInt()),
                        result -> result.replies().getFirst());
            default -> awaited(words, result -> result.replies().getFirst());
        };
    }

    /// Cancels a blocking command if it is still waiting, and forgets it.
    void stopWaiting() {
        if (lastPop != null) {
            lastPop.abandon();
            lastPop = null;
        }
    }

    private void check(RedisWords words, String label, @Nullable MemberCommand own) {
        if (label.equals("post") || label.equals("host:")) {
            // This is an HTTP request. A web page can make a browser send one to this port, with commands in its
            // body.
            connection.closeAfterReplies();
        }
        if (words.equals(RespDecoder.TOO_LARGE)) {
            throw new CommandException("ERR a command can have at most " + environment.requestBytesMax()
                    + " bytes, so nothing has changed: send less data at once, or raise --max-request-bytes");
        }
        RedisCommand stored = own == null ? RedisCommands.of(words, featureLevel()) : null;
        if (own != null && !words.fits(own.arity)) {
            throw CommandException.arity(label);
        }
        if (own == null || own.access() != RouteAccess.PUBLIC) {
            if (!isAdmitted()) {
                throw new CommandException(RedisFailures.NO_LOGIN);
            }
            wasAdmitted = true;
            client.meter().admit(caller());
        }
        if (stored != null) {
            RedisExecution.requireKeys(rights(), stored, words);
        }
        if (!isResp3 && subscriptions.count() > 0 && !WHILE_SUBSCRIBED.contains(label)) {
            throw new CommandException("ERR Can't execute '" + label
                    + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        }
        boolean isOfConnection = own == null
                ? label.equals("select")
                : !own.isOfTransaction() && !Set.of("watch", "quit", "reset").contains(label);
        if (transaction.isOpen() && isOfConnection) {
            throw new CommandException("ERR Command not allowed inside a transaction");
        }
    }

    private PlannedReply plan(MemberCommand command, RedisWords words) {
        var server = new ServerCommands(this);
        var own = new ClientCommands(this);
        return switch (command) {
            case AUTH -> own.authenticate(words);
            case HELLO -> own.hello(words);
            case CLIENT -> new Known(own.client(words));
            case QUIT -> ok(connection::closeAfterReplies);
            case RESET -> reset();
            case MULTI -> ok(transaction::begin);
            case EXEC -> transaction.execute();
            case DISCARD -> ok(transaction::discard);
            case WATCH -> transaction.watch(words);
            case SUBSCRIBE, PSUBSCRIBE -> subscriptions.subscribe(words, command == MemberCommand.PSUBSCRIBE);
            case UNSUBSCRIBE, PUNSUBSCRIBE -> subscriptions.unsubscribe(words, command == MemberCommand.PUNSUBSCRIBE);
            case PUBSUB -> new Known(subscriptions.describe(words));
            case INFO -> server.info(words, connection.localPort());
            case COMMAND -> new Known(ServerCommands.command(words));
            case CONFIG -> server.config(words);
            case ROLE -> new Known(server.role());
            case WAIT -> new Known(server.replicas(words));
            case SENTINEL -> new Known(environment.sentinel.respond(words, connection.route()));
        };
    }

    private static PlannedReply ok(Runnable action) {
        action.run();
        return new Known(OK);
    }

    private PlannedReply awaited(RedisWords words, Function<RedisResult, RedisReply> reply) {
        return new PlannedReply.Awaited(RedisOperation.Execute.of(database, words, rights()), reply);
    }

    private RedisReply ping(RedisWords words) {
        if (words.size() > 2) {
            throw CommandException.arity("ping");
        }
        if (!isResp3 && subscriptions.count() > 0) {
            return array(text("pong"), bulk(words.size() == 2 ? words.get(1) : Bytes.EMPTY));
        }
        return words.size() == 2 ? bulk(words.get(1)) : new RedisReply.Status("PONG");
    }

    private PlannedReply reset() {
        transaction.reset();
        subscriptions.clear();
        tracking.stop();
        isResp3 = false;
        wasAdmitted = false;
        database = 0;
        name = "";
        login = null;
        return new Known(new RedisReply.Status("RESET"));
    }

    boolean isPrimary() {
        return environment.context.member().isPrimary();
    }
}
