package io.althing.protocol.rocketmq.classic;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.platform.activity.ClientActivity;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.OpenUse;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.protocol.rocketmq.remoting.ClassicNames;
import io.althing.protocol.rocketmq.remoting.RemotingFrame;
import io.althing.protocol.rocketmq.remoting.RemotingRequest;
import io.althing.protocol.rocketmq.remoting.RemotingResult;
import io.althing.store.data.Bytes;
import java.util.EnumSet;
import java.util.Set;

/// Reports the requests of one classic connection to the views of who uses what. [GroupSession]
/// reports the subscriptions. Thread-safe.
final class ClassicActivity {
    /// The results that clients expect in normal operation, and that are therefore no errors.
    private static final Set<RemotingResult> EXPECTED = EnumSet.of(
            RemotingResult.OK,
            RemotingResult.NOTHING_NEW,
            RemotingResult.PULL_AGAIN,
            RemotingResult.OFFSET_MOVED,
            RemotingResult.NOT_FOUND);

    private final ClientActivity client;

    @GuardedBy("this")
    private String application = "";

    private volatile boolean hasLibrary;

    ClassicActivity(ClientActivity client) {
        this.client = client;
    }

    /// Notes a group of producers or consumers of this client. The clients do not name their
    /// application, so a group stands for it. The alphabetically first group is chosen, so that all
    /// members choose the same.
    synchronized void addGroup(String group) {
        boolean isFirst = application.isEmpty() || group.compareTo(application) < 0;
        if (isFirst
                && !group.isEmpty()
                && group.length() <= MessagingNames.LENGTH_MAX
                && !group.equals("CLIENT_INNER_PRODUCER")) {
            application = group;
            client.application(group);
        }
    }

    /// Reports that a consumer follows a name, until the result is closed.
    OpenUse follow(NameKind kind, String name) {
        return client.open(UseType.FOLLOW, kind, Bytes.utf8(name), false);
    }

    RequestActivity begin(RemotingFrame request) {
        if (!hasLibrary) {
            hasLibrary = true;
            client.library("RocketMQ classic " + request.language() + ", version code " + request.version());
        }
        return client.begin("unknown request");
    }

    static void end(RequestActivity activity, RemotingFrame request, RemotingResult result) {
        // Clients keep asking for the routes of a template and of retry topics, which need not exist.
        String topic = request.text("topic", "");
        boolean isProbe = request.code() == RemotingRequest.ROUTE.code
                && (topic.equals(ClassicNames.TEMPLATE_TOPIC) || ClassicNames.groupOfRetries(topic) != null);
        if (isProbe && result != RemotingResult.UNAVAILABLE || EXPECTED.contains(result)) {
            activity.end();
        } else if (result == RemotingResult.FORBIDDEN) {
            activity.refuse(result.name());
        } else {
            activity.fail(result.name());
        }
    }
}
