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

/// A process's port and its connections, served by one thread. Messages to one peer stay in order.
///
/// The endpoint's monitor guards its own state and that of all its handlers, which run with it held
/// and must not block. A message that is sent "later" leaves with others in one write.
public final class Endpoint implements AutoCloseable {
    private static final long TICK_MILLIS = 100;
    private static final long PING_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(30);
    static final int HANDSHAKES_MAX = 1024;

    /// Why a peer counts as gone.
    public enum Loss {
        /// No connection came about, so it has received nothing.
        UNREACHED,
        /// It closed the connection, so all that it sent has arrived.
        CLOSED,
        /// It stopped answering, and may still run.
        SILENT
    }

    /// The sender of a message. `reply` answers a question, and does nothing for other messages.
    public record Sender(String address, Consumer<Note> reply) {}

    private record Question(String peer, CompletableFuture<Note> answer) {}

    private final String secret;
    private final String address;
    private final long silenceNanos;
    private final Selector selector;
    private final ServerSocketChannel server;
    private final Thread thread = Threads.daemon("network", this::run);
    private final Map<Class<?>, BiConsumer<Sender, Note>> handlers = new HashMap<>();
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
    /// @param silenceMillis after which time a silent peer is lost; 0 for never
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

    /// Random bytes for identifiers and secrets.
    public static String randomHex(int bytes) {
        return HexFormat.of().formatHex(Handshake.randomBytes(bytes));
    }

    /// The host in an address.
    public static String host(String address) {
        return address.substring(0, address.lastIndexOf(':', address.indexOf('/')));
    }

    /// `HOST:PORT/INSTANCE`. The random instance tells this process from later ones on its port.
    public String address() {
        return address;
    }

    /// Begins to serve, after the handlers are set.
    public void start() {
        thread.start();
    }

    public <M extends Note> void on(Class<M> type, BiConsumer<Sender, M> handler) {
        handlers.put(type, (sender, message) -> handler.accept(sender, type.cast(message)));
    }

    public void onLoss(BiConsumer<String, Loss> handler) {
        lossHandlers.add(handler);
    }

    /// Runs `handler` about ten times a second.
    public void onTick(Runnable handler) {
        tickHandlers.add(handler);
    }

    /// Sends at once, or in a handler at the end of the current round.
    public synchronized void send(String peer, Note message) {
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

    /// Leaves the write to the endpoint's thread.
    public synchronized void sendLater(String peer, Note message) {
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

    /// Sends a question. The answer is [Note.Refused] if the peer is lost.
    public synchronized CompletableFuture<Note> ask(String peer, Note message) {
        if (closed) {
            return CompletableFuture.completedFuture(new Note.Refused("the runtime has been shut down", false));
        }
        CompletableFuture<Note> answer = new CompletableFuture<>();
        questions.put(++lastQuestion, new Question(peer, answer));
        send(peer, new Note.Ask(lastQuestion, message));
        return answer;
    }

    /// Connects to a peer, so that its loss is noticed.
    public synchronized void watch(String peer) {
        link(peer);
    }

    /// The bytes for a peer that its socket has not taken yet.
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
                .forEach(open -> open.answer().complete(new Note.Refused("the runtime has been shut down", false)));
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
                // To refuse the new connection would let a silent stranger keep all peers out.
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
        List<Note> messages = new ArrayList<>();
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
            for (Note message : messages) {
                dispatch(sender, message);
            }
        }
    }

    private void dispatch(Sender sender, Note message) {
        if (message instanceof Note.Ask ask) {
            String peer = sender.address();
            dispatch(new Sender(peer, body -> send(peer, new Note.Answer(ask.id(), body))), ask.body());
        } else if (message instanceof Note.Answer answer) {
            Question question = questions.remove(answer.id());
            if (question != null) {
                question.answer().complete(answer.body());
            }
        } else if (!(message instanceof Note.Ping) && !closed) {
            try {
                requireNonNull(handlers.get(message.getClass()), "no handler").accept(sender, message);
            } catch (RuntimeException e) {
                Log.error("A message of the type " + message.getClass().getSimpleName() + " failed.", e);
                sender.reply().accept(new Note.Refused(e.toString(), false));
            }
        }
    }

    private void tick(long now) {
        // After a pause of this process, the silence of others proves nothing.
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
                link.append(new Note.Ping());
                link.flush();
            }
        }
        tickHandlers.forEach(Runnable::run);
    }

    private void lose(Link link, Loss how) {
        String peer = link.handshake.peer();
        link.close();
        // A connection that proved nothing must not be able to end those of the peer that it named.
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
        open.forEach(question ->
                question.answer().complete(new Note.Refused("the process " + peer + " is gone or unreachable", false)));
    }
}
