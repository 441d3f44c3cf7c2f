package io.althing.feature.coordination.state;

import static io.althing.store.data.KeyRange.prefix;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// The keys of this module. The format is on disk and in docs/coordination.md.
///
/// | key | value |
/// |---|---|
/// | `head/KIND/NAME` | how many units are held, how many requests wait |
/// | `hold/KIND/NAME␀SESSION/OWNER` | what this owner holds, and its token |
/// | `line/KIND/NAME␀PRIORITY/PLACE` | a waiting owner; the first is served first |
/// | `wait/SESSION/OWNER` | the request that waits; deleted when it is granted or cancelled |
/// | `cancel/SESSION/OWNER` | the last cancelled request of this owner |
/// | `mine/SESSION/KIND/NAME␀OWNER` | exists if the session holds this resource |
/// | `timer/LEASE` | what is released when this lease ends |
/// | `session/SESSION` | lock delay, label and user of the session |
/// | `taken/SESSION` | the last forced releases of this session |
/// | `open/barrier/NAME` | exists while the barrier is open |
/// | `count/NAME` | a counter, and its last requests |
/// | `rate/NAME` | when a rate would have all its permits again |
/// | `worker/POOL␀NUMBER` | the owner of this number, and its reserved time |
/// | `works/SESSION/worker/POOL␀NUMBER` | exists if the session has this worker number |
///
/// A session is the id of its lease. Sessions, priorities and places are written as 16 hexadecimal
/// digits. Names have no zero byte, so no key can be mistaken for another.
public final class CoordinationKeys {
    private static final HexFormat HEX = HexFormat.of();

    private CoordinationKeys() {}

    static Bytes resourceState(ResourceRequest resourceRequest) {
        return key("head/" + resourceRequest.resourceType().word() + "/", resourceRequest.name(), "");
    }

    /// The states of resources of a type whose names begin with `prefix`, after this name if it is
    /// not null.
    static KeyRange resourceStates(ResourceType resourceType, Bytes prefix, @Nullable Bytes after) {
        return listed("head/" + resourceType.word() + "/", prefix, after);
    }

    /// The counters whose names begin with `prefix`, after this name if it is not null.
    static KeyRange counts(Bytes prefix, @Nullable Bytes after) {
        return listed("count/", prefix, after);
    }

    static KeyRange sessions(long after) {
        KeyRange all = prefix(Bytes.utf8("session/"));
        return after == 0 ? all : new KeyRange(next(session(after)), all.to());
    }

    private static KeyRange listed(String folder, Bytes prefix, @Nullable Bytes after) {
        KeyRange all = prefix(key(folder, prefix, ""));
        return after == null ? all : new KeyRange(next(key(folder, after, "")), all.to());
    }

    private static Bytes next(Bytes key) {
        return Bytes.wrap(Arrays.copyOf(key.array(), key.length() + 1));
    }

    /// The name in a key of [#resourceStates] or [#counts].
    static Bytes name(String folder, Bytes key) {
        return Bytes.wrap(Arrays.copyOfRange(key.array(), folder.length(), key.length()));
    }

    static Bytes hold(ResourceRequest resourceRequest, OwnerId who) {
        return key(
                holds(resourceRequest),
                resourceRequest.name(),
                "\0" + HEX.toHexDigits(who.session()) + "/" + who.owner());
    }

    /// All holds of a resource.
    public static KeyRange allHolds(ResourceRequest resourceRequest) {
        return prefix(key(holds(resourceRequest), resourceRequest.name(), "\0"));
    }

    private static String holds(ResourceRequest resourceRequest) {
        return "hold/" + resourceRequest.resourceType().word() + "/";
    }

    static OwnerId holder(ResourceRequest resourceRequest, Bytes key) {
        int from = holds(resourceRequest).length() + resourceRequest.name().length() + 1;
        return ownerId(text(key, from));
    }

    static Bytes queueEntry(ResourceRequest resourceRequest, int priority, long place) {
        // The highest priority first.
        long order = Integer.MAX_VALUE - (long) priority;
        String rest = "\0" + HEX.toHexDigits(order) + "/" + HEX.toHexDigits(place);
        return key("line/" + resourceRequest.resourceType().word() + "/", resourceRequest.name(), rest);
    }

    static KeyRange queue(ResourceRequest resourceRequest) {
        return prefix(key("line/" + resourceRequest.resourceType().word() + "/", resourceRequest.name(), "\0"));
    }

    /// Deleted as soon as the owner does not wait any more.
    public static Bytes wait(OwnerId who) {
        return Bytes.utf8("wait/" + HEX.toHexDigits(who.session()) + "/" + who.owner());
    }

    static KeyRange allWaits(long session) {
        return prefix(Bytes.utf8("wait/" + HEX.toHexDigits(session) + "/"));
    }

    static Bytes cancelled(OwnerId who) {
        return Bytes.utf8("cancel/" + HEX.toHexDigits(who.session()) + "/" + who.owner());
    }

    static KeyRange allCancelled(long session) {
        return prefix(Bytes.utf8("cancel/" + HEX.toHexDigits(session) + "/"));
    }

    static OwnerId waiter(Bytes key) {
        return ownerId(text(key, "wait/".length()));
    }

    static Bytes sessionHold(ResourceRequest resourceRequest, OwnerId who) {
        String before = "mine/" + HEX.toHexDigits(who.session()) + "/"
                + resourceRequest.resourceType().word() + "/";
        return key(before, resourceRequest.name(), "\0" + who.owner());
    }

    static KeyRange sessionHolds(long session) {
        return prefix(Bytes.utf8("mine/" + HEX.toHexDigits(session) + "/"));
    }

    /// The content of a key of [#sessionHolds].
    record SessionHold(ResourceRequest resourceRequest, OwnerId ownerId) {}

    static SessionHold sessionHold(long session, Bytes key) {
        byte[] bytes = key.array();
        int from = "mine/".length() + 17;
        int slash = from;
        while (bytes[slash] != '/') {
            slash++;
        }
        int end = slash + 1;
        while (bytes[end] != 0) {
            end++;
        }
        String word = new String(bytes, from, slash - from, StandardCharsets.UTF_8);
        byte[] name = Arrays.copyOfRange(bytes, slash + 1, end);
        for (ResourceType resourceType : ResourceType.values()) {
            if (resourceType.word().equals(word)) {
                return new SessionHold(
                        new ResourceRequest(resourceType, Bytes.wrap(name), 1),
                        new OwnerId(session, text(key, end + 1)));
            }
        }
        throw new IllegalStateException("a key with an unknown resource type: " + key);
    }

    /// Exists while the barrier is open.
    public static Bytes open(ResourceRequest barrier) {
        return key("open/" + barrier.resourceType().word() + "/", barrier.name(), "");
    }

    /// The key of a counter.
    public static Bytes count(Bytes name) {
        return key("count/", name, "");
    }

    static Bytes rate(Bytes name) {
        return key("rate/", name, "");
    }

    static Bytes worker(Bytes pool, int number) {
        return key("worker/", pool, "\0" + HEX.toHexDigits(number));
    }

    static KeyRange allWorkers(Bytes pool) {
        return prefix(key("worker/", pool, "\0"));
    }

    /// The pool in a key of [#worker].
    static Bytes pool(Bytes worker) {
        return Bytes.wrap(Arrays.copyOfRange(worker.array(), "worker/".length(), worker.length() - 9));
    }

    static int workerNumber(Bytes key) {
        return HexFormat.fromHexDigits(text(key, key.length() - 8));
    }

    /// The key that records a worker number of a session.
    static Bytes sessionWorkerNumber(long session, Bytes worker) {
        return key("works/" + HEX.toHexDigits(session) + "/", worker, "");
    }

    static KeyRange sessionWorkerNumbers(long session) {
        return prefix(Bytes.utf8("works/" + HEX.toHexDigits(session) + "/"));
    }

    /// The key of the worker number in a key of [#sessionWorkerNumber].
    static Bytes worker(Bytes works) {
        int from = "works/".length() + 17;
        return Bytes.wrap(Arrays.copyOfRange(works.array(), from, works.length()));
    }

    static Bytes timer(long lease) {
        return Bytes.utf8("timer/" + HEX.toHexDigits(lease));
    }

    static Bytes session(long session) {
        return Bytes.utf8("session/" + HEX.toHexDigits(session));
    }

    static Bytes forcedReleases(long session) {
        return Bytes.utf8("taken/" + HEX.toHexDigits(session));
    }

    /// All keys that begin with this word and a slash.
    static KeyRange all(String folder) {
        return prefix(Bytes.utf8(folder + "/"));
    }

    private static OwnerId ownerId(String text) {
        return new OwnerId(HexFormat.fromHexDigitsToLong(text, 0, 16), text.substring(17));
    }

    private static String text(Bytes key, int from) {
        return new String(key.array(), from, key.length() - from, StandardCharsets.UTF_8);
    }

    private static Bytes key(String before, Bytes name, String after) {
        var out = new ByteArrayOutputStream(before.length() + name.length() + after.length());
        out.writeBytes(before.getBytes(StandardCharsets.UTF_8));
        out.writeBytes(name.array());
        out.writeBytes(after.getBytes(StandardCharsets.UTF_8));
        return Bytes.wrap(out.toByteArray());
    }
}
