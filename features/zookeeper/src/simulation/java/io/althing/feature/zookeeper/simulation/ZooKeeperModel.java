package io.althing.feature.zookeeper.simulation;

import io.althing.feature.zookeeper.state.SessionAttachment;
import io.althing.feature.zookeeper.state.TreeEvents;
import io.althing.feature.zookeeper.state.Znode;
import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.feature.zookeeper.state.ZooKeeperResponse;
import io.althing.feature.zookeeper.state.ZooKeeperSession;
import io.althing.store.data.Bytes;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// An immutable reference model of ZooKeeper's state machine. It consists of the sessions and a
/// [TreeModel].
///
/// @param zxid the zxid of the latest change of the tree
/// @param attachments the number of each session's latest connection, keyed by session id
/// @param passwords the password of each session, keyed by session id
record ZooKeeperModel(long zxid, TreeModel tree, Map<Long, Long> attachments, Map<Long, Bytes> passwords) {
    static final String ROOT = TreeModel.ROOT;
    static final String RESERVED = "/zookeeper";

    /// The expected outcome of a request.
    ///
    /// @param model the state after the request
    record Result(ZooKeeperModel model, ZooKeeperResponse response) {}

    static ZooKeeperModel empty() {
        return new ZooKeeperModel(0, TreeModel.empty(), Map.of(), Map.of());
    }

    SortedMap<String, Znode> nodes() {
        return tree.view();
    }

    Set<Long> sessions() {
        return attachments.keySet();
    }

    /// Returns the names of the children of `parent` among the paths, in the order of the paths.
    static List<String> children(Collection<String> paths, String parent) {
        return paths.stream()
                .filter(path -> !path.equals(ROOT) && TreeModel.parent(path).equals(parent))
                .map(path -> path.substring(path.lastIndexOf('/') + 1))
                .toList();
    }

    /// Returns the response and the state that the request must lead to.
    ///
    /// @param newZxid the zxid that the change gets if the tree changes
    /// @param actual the real sessions after the request; they are needed because the state machine
    ///     chooses the id of a new session
    Result execute(
            ZooKeeperRequest request, Map<String, Long> times, long newZxid, Map<Long, ZooKeeperSession> actual) {
        return switch (request) {
            case ZooKeeperRequest.CreateSession(var timeout, var password, var _) -> {
                long id = actual.keySet().stream()
                        .filter(each -> !attachments.containsKey(each))
                        .findFirst()
                        .orElse(0L);
                yield attach(id, 1, password, timeout.toMillis());
            }
            case ZooKeeperRequest.AttachSession(var id, var password, var _) -> {
                ZooKeeperSession session = actual.get(id);
                yield session == null || !Objects.equals(password, passwords.get(id))
                        ? refuse(ZooKeeperError.SESSION_EXPIRED)
                        : attach(id, attachments.getOrDefault(id, 0L) + 1, password, session.timeoutMillis());
            }
            case ZooKeeperRequest.CloseSession(var session) -> {
                ZooKeeperError error = error(session);
                ZooKeeperModel after = endSession(session.session(), newZxid);
                yield error == ZooKeeperError.OK
                        ? new Result(after, new ZooKeeperResponse.Done(after.zxid, List.of()))
                        : refuse(error);
            }
            case ZooKeeperRequest.Write write -> write(write, times, newZxid);
            case ZooKeeperRequest.DeleteDue _,
                    ZooKeeperRequest.ForceRelease _,
                    ZooKeeperRequest.BeginImport _,
                    ZooKeeperRequest.CopyNodes _,
                    ZooKeeperRequest.ImportNodes _,
                    ZooKeeperRequest.DeleteImported _ ->
                throw new IllegalArgumentException("no client sends " + request);
        };
    }

    private Result write(ZooKeeperRequest.Write write, Map<String, Long> times, long newZxid) {
        ZooKeeperError error = error(write.session());
        if (error != ZooKeeperError.OK) {
            return refuse(error);
        }
        TreeModel next = tree.next(newZxid);
        ZooKeeperResponse response =
                next.execute(write.operations(), times, write.session().session(), write.identities());
        if (!(response instanceof ZooKeeperResponse.Done(var _, var results))) {
            return new Result(this, response);
        }
        return next.isChanged()
                ? new Result(with(next, newZxid), response)
                : new Result(this, new ZooKeeperResponse.Done(zxid, results));
    }

    /// Returns the state after deleting each of the given nodes that is due.
    ///
    /// @param ageMillis returns the time since the change with a zxid
    ZooKeeperModel deleteDue(List<String> paths, LongUnaryOperator ageMillis, long newZxid) {
        TreeModel next = tree.next(newZxid);
        next.deleteDue(paths, ageMillis);
        return with(next, newZxid);
    }

    private ZooKeeperModel with(TreeModel next, long newZxid) {
        return new ZooKeeperModel(newZxid, next, attachments, passwords);
    }

    private Result refuse(ZooKeeperError error) {
        return new Result(this, new ZooKeeperResponse.Failed(error, 0));
    }

    private ZooKeeperError error(SessionAttachment session) {
        Long attachment = attachments.get(session.session());
        if (attachment == null) {
            return ZooKeeperError.SESSION_EXPIRED;
        }
        return attachment == session.attachment() ? ZooKeeperError.OK : ZooKeeperError.SESSION_MOVED;
    }

    private Result attach(long id, long attachment, Bytes password, long timeoutMillis) {
        Map<Long, Long> newAttachments = new TreeMap<>(attachments);
        newAttachments.put(id, attachment);
        Map<Long, Bytes> newPasswords = new TreeMap<>(passwords);
        newPasswords.put(id, password);
        return new Result(
                new ZooKeeperModel(zxid, tree.next(zxid), newAttachments, newPasswords),
                new ZooKeeperResponse.Attached(new SessionAttachment(id, attachment), timeoutMillis));
    }

    ZooKeeperModel endSession(long session, long newZxid) {
        Map<Long, Long> rest = new TreeMap<>(attachments);
        rest.remove(session);
        TreeModel next = tree.next(newZxid);
        next.endSession(session);
        return new ZooKeeperModel(next.isChanged() ? newZxid : zxid, next, rest, passwords);
    }

    /// Compares this model with the real state after a request.
    ///
    /// @param events the real events of that request
    /// @return a description of the difference, or null if there is none
    @Nullable
    String difference(SortedMap<String, Znode> nodes, Map<Long, ZooKeeperSession> actual, TreeEvents events) {
        Map<Long, Long> connections = new TreeMap<>();
        actual.forEach((id, session) -> connections.put(id, session.attachment().attachment()));
        if (!connections.equals(attachments)) {
            return "sessions are " + actual.values() + " instead of " + attachments;
        }
        if (!events.events().equals(tree.events()) || tree.isChanged() && events.zxid() != zxid) {
            return "events are " + events + " instead of " + tree.events() + " at " + zxid;
        }
        SortedMap<String, Znode> expected = tree.view();
        if (nodes.equals(expected)) {
            return null;
        }
        TreeMap<String, String> different = new TreeMap<>();
        expected.forEach((path, node) -> {
            if (!node.equals(nodes.get(path))) {
                different.put(path, nodes.get(path) + " instead of " + node);
            }
        });
        nodes.keySet().stream()
                .filter(path -> !expected.containsKey(path))
                .forEach(path -> different.put(path, "exists"));
        return different.toString();
    }
}
