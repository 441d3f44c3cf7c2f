package io.althing.tasks.wire;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The network endpoint of a process: a listening port and the connections to its peers, all served
/// by one thread. Messages to one peer stay in order.
///
/// The endpoint's monitor guards its own state and the state of all its handlers. Handlers run
/// while the monitor is held, and must not block. [#sendLater] batches several messages into one
/// write.
public final class Endpoint implements AutoCloseable {
    private static final long TICK_MILLIS = 100;
    private static final long PING_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(30);
    static final int HANDSHAKES_MAX = 1024;

    /// The reason why a peer is considered lost.
    public enum Loss {
        /// The connection was never established, so the peer has received nothing.
        UNREACHED,
        /// The peer closed the connection, so everything that it sent has arrived.
        CLOSED,
        /// The peer stopped responding, but may still be running.
        SILENT
    }

    /// The sender of a received message. `reply` sends the response if the message came from
    /// [Endpoint#ask], and otherwise does nothing.
    public record Sender(String address, Consumer<WireMessage> reply) {}

    private record Question(String peer, CompletableFuture<WireMessage> answer) {}

    private final String secret;
    private final String address;
    private final long silenceNanos;
    private final Selector selector;
    private final ServerSocketChannel server;
    private final Thread thread = Threads.daemon("network", this::run);
    private final Map<Class<?>, BiConsumer<Sender, WireMessage>> handlers = new HashMap<>();
    private final List<BiConsumer<String, Loss>> lossHandlers = new ArrayList<>();
    private final List<Runnable> tickHandlers = new ArrayList<>();
    private final Set<Link> links = new LinkedHashSet<>();
    private final Map<String, Link> linkByPeer = new HashMap<>();
    private final Deque<Link> undialed = new ArrayDeque<>();
    private final Deque<Link> dirty = new ArrayDeque<>();
    private final Map<Long, Question> questions = new HashMap<>();
    private long lastQuestion;
    private long tickedNanos = System.nanoTime();
    private volatile boolean closed;

    /// Listens on a free port of `host`.
    ///
    /// @param silenceMillis how long a peer may be silent before it is considered lost; 0 for no
    ///     limit
    public Endpoint(String host, String secret, long silenceMillis) {
        this.secret = secret;
        silenceNanos = TimeUnit.MILLISECONDS.toNanos(silenceMillis);
        try {
            selector = Selector.open();
            server = ServerSocketChannel.open().bind(new InetSocketAddress(host, 0), HANDSHAKES_MAX);
            server.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            address = host + ":" + server.socket().getLocalPort() + "/" + randomHex(6);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot listen on " + host + ". Name an address of this machine.", e);
        }
    }

    /// Returns the given number of secure random bytes in hexadecimal, for identifiers and secrets.
    public static String randomHex(int bytes) {
        return HexFormat.of().formatHex(Handshake.randomBytes(bytes));
    }

    /// Returns the host of an address of the form `HOST:PORT/INSTANCE`.
    public static String host(String address) {
        return address.substring(0, address.lastIndexOf(':', address.indexOf('/')));
    }

    /// Returns this endpoint's address as `HOST:PORT/INSTANCE`. The random instance distinguishes
    /// this process from later processes on the same port.
    public String address() {
        return address;
    }

    /// Starts the network thread. Register all handlers before calling this method.
    public void start() {
        thread.start();
    }

    public <M extends WireMessage> void on(Class<M> type, BiConsumer<Sender, M> handler) {
        handlers.put(type, (sender, message) -> handler.accept(sender, type.cast(message)));
    }

    public void onLoss(BiConsumer<String, Loss> handler) {
        lossHandlers.add(handler);
    }

    /// Runs `handler` about ten times a second.
    public void onTick(Runnable handler) {
        tickHandlers.add(handler);
    }

    /// Sends a message immediately. If a handler calls this method, the message is written at the
    /// end of the current iteration of the event loop.
    public synchronized void send(String peer, WireMessage message) {
        if (Thread.currentThread().equals(thread)) {
            sendLater(peer, message);
        } else if (!closed) {
            Link link = link(peer);
            link.append(message);
            if (!link.flush()) {
                selector.wakeup();
            }
        }
    }

    /// Queues a message for the network thread, which writes it together with other queued
    /// messages.
    public synchronized void sendLater(String peer, WireMessage message) {
        if (closed) {
            return;
        }
        Link link = link(peer);
        link.append(message);
        if (!link.dirty) {
            link.dirty = true;
            dirty.add(link);
            wake();
        }
    }

    /// Sends a request and returns a future for the response. If the peer is lost, the future
    /// completes with [WireMessage.Refused].
    public synchronized CompletableFuture<WireMessage> ask(String peer, WireMessage message) {
        if (closed) {
            return CompletableFuture.completedFuture(new WireMessage.Refused("the runtime has been shut down", false));
        }
        CompletableFuture<WireMessage> answer = new CompletableFuture<>();
        questions.put(++lastQuestion, new Question(peer, answer));
        send(peer, new WireMessage.Ask(lastQuestion, message));
        return answer;
    }

    /// Connects to a peer, so that the loss handlers are notified when the peer is gone.
    public synchronized void watch(String peer) {
        link(peer);
    }

    /// Returns the number of bytes for a peer that are buffered and not yet written to its socket.
    public synchronized int backlogBytes(String peer) {
        Link link = linkByPeer.get(peer);
        return link == null ? 0 : link.backlogBytes();
    }

    public boolean isClosed() {
        return closed;
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        for (Link link : links) {
            link.flush();
            link.close();
        }
        try {
            server.close();
            selector.close();
        } catch (IOException e) {
            Log.error("A port could not be closed.", e);
        }
        List.copyOf(questions.values())
                .forEach(open ->
                        open.answer().complete(new WireMessage.Refused("the runtime has been shut down", false)));
    }

    private Link link(String peer) {
        Link link = linkByPeer.get(peer);
        if (link == null) {
            link = new Link(new Handshake(secret, address, peer));
            linkByPeer.put(peer, link);
            links.add(link);
            undialed.add(link);
            wake();
        }
        return link;
    }

    private void wake() {
        if (!Thread.currentThread().equals(thread) && !closed) {
            selector.wakeup();
        }
    }

    private void run() {
        while (!closed) {
            try {
                round();
                selector.select(TICK_MILLIS);
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                if (!closed) {
                    Log.error("The runtime's network thread met an error.", e);
                    Threads.pause();
                }
            }
        }
    }

    private synchronized void round() throws IOException {
        List<SelectionKey> keys = new ArrayList<>(selector.selectedKeys());
        selector.selectedKeys().clear();
        for (SelectionKey key : keys) {
            if (key.isValid() && key.attachment() instanceof Link link) {
                serve(link, key);
            } else if (key.isValid()) {
                accept();
            }
        }
        long now = System.nanoTime();
        if (now - tickedNanos >= TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS) && !closed) {
            tick(now);
        }
        for (Link link = undialed.poll(); link != null && !closed; link = undialed.poll()) {
            try {
                link.dial(selector);
            } catch (IOException | RuntimeException e) {
                lose(link, Loss.UNREACHED);
            }
        }
        for (Link link = dirty.poll(); link != null; link = dirty.poll()) {
            link.dirty = false;
            link.flush();
        }
    }

    private void accept() throws IOException {
        SocketChannel channel = server.accept();
        if (channel != null) {
            if (links.size() - linkByPeer.size() >= HANDSHAKES_MAX) {
                // Drop the oldest unfinished handshake. If new connections were rejected instead, an attacker could
                // block all peers with silent connections.
                links.stream()
                        .filter(link -> !link.handshake.isDone() && !link.equals(linkByPeer.get(link.handshake.peer())))
                        .findFirst()
                        .ifPresent(oldest -> lose(oldest, Loss.SILENT));
            }
            Link link = new Link(new Handshake(secret, address, ""));
            links.add(link);
            link.attach(channel, selector);
        }
    }

    private void serve(Link link, SelectionKey key) {
        List<WireMessage> messages = new ArrayList<>();
        try {
            if (key.isConnectable()) {
                link.connected();
            } else if (key.isReadable()) {
                link.read(messages);
            }
            link.flush();
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            lose(link, e instanceof IOException ? Loss.CLOSED : Loss.SILENT);
            return;
        }
        if (link.handshake.isDone()) {
            String peer = link.handshake.peer();
            linkByPeer.putIfAbsent(peer, link);
            Sender sender = new Sender(peer, unasked -> {});
            for (WireMessage message : messages) {
                dispatch(sender, message);
            }
        }
    }

    private void dispatch(Sender sender, WireMessage message) {
        if (message instanceof WireMessage.Ask ask) {
            String peer = sender.address();
            dispatch(new Sender(peer, body -> send(peer, new WireMessage.Answer(ask.id(), body))), ask.body());
        } else if (message instanceof WireMessage.Answer answer) {
            Question question = questions.remove(answer.id());
            if (question != null) {
                question.answer().complete(answer.body());
            }
        } else if (!(message instanceof WireMessage.Ping) && !closed) {
            try {
                requireNonNull(handlers.get(message.getClass()), "no handler").accept(sender, message);
            } catch (RuntimeException e) {
                Log.error("A message of the type " + message.getClass().getSimpleName() + " failed.", e);
                sender.reply().accept(new WireMessage.Refused(e.toString(), false));
            }
        }
    }

    private void tick(long now) {
        // If this process was paused, do not count that time as silence of its peers.
        long pausedNanos = Math.max(0, now - tickedNanos - 2 * PING_NANOS);
        tickedNanos = now;
        for (Link link : List.copyOf(links)) {
            link.heardNanos = Math.min(now, link.heardNanos + pausedNanos);
            boolean open = link.handshake.isDone();
            long limitNanos = silenceNanos > 0 ? silenceNanos : open ? Long.MAX_VALUE : HANDSHAKE_NANOS;
            if (now - link.heardNanos > limitNanos) {
                lose(link, Loss.SILENT);
            } else if (open && silenceNanos > 0 && now - link.pingedNanos > PING_NANOS) {
                link.pingedNanos = now;
                link.append(new WireMessage.Ping());
                link.flush();
            }
        }
        tickHandlers.forEach(Runnable::run);
    }

    private void lose(Link link, Loss how) {
        String peer = link.handshake.peer();
        link.close();
        // An unauthenticated connection can claim any peer address, so its loss must not close the real connections
        // of that peer.
        if (!links.remove(link) || !(link.handshake.isDone() || link.equals(linkByPeer.get(peer)))) {
            return;
        }
        Link used = linkByPeer.remove(peer);
        for (Link other : List.copyOf(links)) {
            if (other.handshake.peer().equals(peer)) {
                other.close();
                links.remove(other);
                undialed.remove(other);
            }
        }
        List<Question> open = questions.values().stream()
                .filter(question -> question.peer().equals(peer))
                .toList();
        questions.values().removeIf(question -> question.peer().equals(peer));
        Loss loss = used != null && !used.handshake.isDone() ? Loss.UNREACHED : how;
        lossHandlers.forEach(handler -> handler.accept(peer, loss));
        open.forEach(question -> question.answer()
                .complete(new WireMessage.Refused("the process " + peer + " is gone or unreachable", false)));
    }
}
