package io.althing.platform.activity;

import io.althing.store.data.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A use that lasts, such as a watch. It ends when it is closed, and at the latest with its
/// connection. Thread-safe; closing it again has no effect.
public final class OpenUse implements AutoCloseable {
    /// A use whose end is not recorded separately.
    public static final OpenUse NONE =
            new OpenUse(ClientActivity.NONE, new ReportedName(UseType.FOLLOW, NameKind.KEY, Bytes.EMPTY, true), null);

    /// The memory of this object, of its entries in sets, and of the counter that it may keep alive.
    static final long BYTES = 256;

    enum End {
        CLOSED,
        /// A long poll has ended, and its client will probably repeat it.
        POLLED,
        /// The client lacked the permission, so the use has never happened.
        REFUSED
    }

    /// Where the use is counted.
    private record Place(ClientRecord record, UseCounter counter) {}

    private final ClientActivity client;
    private final ReportedName name;
    private final @Nullable OwnerRecord payer;

    /// The lock of `client` guards this field.
    private @Nullable Place place;

    /// @param payer the owner that has reserved the memory; null for a use that stands for all uses
    ///     of its kind that did not fit
    OpenUse(ClientActivity client, ReportedName name, @Nullable OwnerRecord payer) {
        this.client = client;
        this.name = name;
        this.payer = payer;
    }

    @Override
    public void close() {
        end(End.CLOSED);
    }

    boolean isOpen() {
        return client.has(this);
    }

    void end(End end) {
        client.end(this, end);
    }

    ClientId clientId() {
        return Objects.requireNonNull(place).record.id;
    }

    /// Counts this use for a client, and no longer for the previous one.
    void moveTo(ClientId id) {
        leave(End.REFUSED);
        while (place == null) {
            ClientRecord record = client.recordOf(id);
            if (record.open(name, payer == null, client.minute(), client.nowMillis()) instanceof UseCounter counter) {
                place = new Place(record, counter);
            }
        }
        place.record.owner.trimIfFull();
    }

    void release(End end) {
        leave(end);
        if (payer != null) {
            payer.releaseOpen(BYTES + name.name().length());
        }
    }

    private void leave(End end) {
        if (place != null) {
            place.record.close(name, place.counter, end, client.nowMillis());
            place = null;
        }
    }
}
