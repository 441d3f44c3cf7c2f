package io.althing.platform.lock;

import io.althing.api.v1.HeldLock;
import io.althing.api.v1.ListHeldLocksRequest;
import io.althing.api.v1.ListHeldLocksResponse;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.PageLimit;
import io.althing.platform.search.NameSource;
import io.althing.platform.state.Page;
import io.althing.platform.state.PageTokens;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Collects one page of the list of locks. There is no index of locks, because it would slow down
/// every write. So a page examines a limited number of rows, and the next page continues after
/// them. Not thread-safe.
public final class LockPage {
    @Limit(
            of = "keys that one page of the list of locks examines, where a value counts as ten keys",
            per = Limit.Per.REQUEST,
            beyond = "the page is shorter, and has a token for the next")
    private static final int WORK_MAX = 200_000;

    private final LockReader reader;
    private final ListHeldLocksRequest request;
    private final KeyRange names;
    private final String text;
    private final ListHeldLocksResponse.Builder response = ListHeldLocksResponse.newBuilder();
    private final Set<Bytes> known = new HashSet<>();

    /// The row of the current source after which the list continues; empty before its first row.
    private Bytes position = Bytes.EMPTY;

    /// The name of the lock that was added last. Further rows of that lock may be on the next page.
    private Bytes lastName = Bytes.EMPTY;

    LockPage(LockReader reader, ListHeldLocksRequest request) {
        this.reader = reader;
        this.request = request;
        this.names = KeyRange.prefix(Bytes.utf8(request.getPrefix()));
        this.text = request.getText().toLowerCase(Locale.ROOT);
    }

    /// Reads the page from these sources, one after the other.
    ListHeldLocksResponse.Builder read(List<LockSource> sources) {
        Bytes secret = reader.scope().store().auth().tokenKey();
        int first = request.getPage().isEmpty() ? 0 : resume(sources, secret);
        for (LockSource source : sources.subList(first, sources.size())) {
            source.list(reader, this);
            if (isFull()) {
                // The token is encrypted, because the position can be a row that the caller may not read.
                var token = new ByteWriter(128).writeText(source.kind().getKind());
                token.writeBytes(position).writeBytes(lastName);
                return response.setNextPage(PageTokens.sealed(Bytes.wrap(token.toByteArray()), secret));
            }
            known.clear();
            position = Bytes.EMPTY;
            lastName = Bytes.EMPTY;
        }
        return response;
    }

    /// Continues where the request's token says, and returns the index of the source.
    private int resume(List<LockSource> sources, Bytes secret) {
        var unknown = new IllegalArgumentException("the page is not from this list: begin with the first page");
        Bytes content = PageTokens.keyOf(request.getPage(), secret);
        if (!PageTokens.sealed(content, secret).equals(request.getPage())) {
            throw unknown;
        }
        try {
            var token = new ByteReader(content.array());
            String kind = token.readText();
            position = token.readBytes();
            lastName = token.readBytes();
            known.add(lastName);
            return IntStream.range(0, sources.size())
                    .filter(i -> sources.get(i).kind().getKind().equals(kind))
                    .findFirst()
                    .orElseThrow();
        } catch (RuntimeException _) {
            // The token may belong to another list, which has the same secret.
            throw unknown;
        }
    }

    /// Returns the prefix that the names of all wanted locks have.
    public String prefix() {
        return request.getPrefix();
    }

    /// Passes those rows to `examine` that no earlier page has examined, until this page is full.
    /// A source may call this method only once for each page.
    public <K, V> void scan(Slice<K, V> rows, KeyspaceView keys, Consumer<Row<K, V>> examine) {
        var rest = position.isEmpty() ? rows : rows.afterToken(keys, NameSource.text(position));
        for (Iterator<Row<K, V>> all = rest.scan(keys).iterator(); all.hasNext(); ) {
            Row<K, V> row = all.next();
            examine.accept(row);
            if (!continuesAfter(() -> Bytes.utf8(Page.tokenAfter(row)))) {
                return;
            }
        }
    }

    Bytes position() {
        return position;
    }

    /// Counts a row that was examined, and returns whether the page can take more.
    boolean continuesAfter(Supplier<Bytes> row) {
        reader.charge(1);
        if (isFull()) {
            position = row.get();
        }
        return !isFull();
    }

    private boolean isFull() {
        return response.getLocksCount() >= PageLimit.of(request.getLimit()) || reader.work() >= WORK_MAX;
    }

    /// Returns whether a name passes the filters of the request.
    public boolean wants(Bytes name) {
        return names.contains(name)
                && (text.isEmpty()
                        || NameSource.text(name).toLowerCase(Locale.ROOT).contains(text));
    }

    /// Adds what a source finds under a name, unless the name is filtered out or was added before.
    public void addNamed(LockSource source, Bytes name) {
        if (wants(name) && known.add(name)) {
            source.find(reader, name).forEach(this::add);
        }
    }

    /// Adds a lock that the caller may read, and whose name the page [#wants].
    public void add(HeldLock lock) {
        response.addLocks(lock);
        lastName = ByteStrings.toBytes(lock.getName());
    }
}
