package io.althing.protocol.apollo.client;

import com.ctrip.framework.apollo.core.dto.ApolloConfigNotification;
import com.fasterxml.jackson.core.type.TypeReference;
import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.state.ConfigLookup;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.read.Subscription;
import io.althing.platform.waiting.WaitingCall;
import io.althing.protocol.apollo.http.ApolloRequest;
import io.althing.protocol.apollo.http.ApolloResponse;
import io.althing.protocol.apollo.http.ApolloRoute;
import io.althing.protocol.apollo.http.Namespaces;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// The long-poll route that notifies applications of changed namespaces. An application waits for
/// all its namespaces with one request.
public final class NotificationRoutes {
    @Limit(of = "namespaces in one long poll", per = Limit.Per.REQUEST)
    private static final int NAMESPACES_MAX = 200;

    private static final TypeReference<List<ApolloConfigNotification>> LIST = new TypeReference<>() {};

    private final ProtocolContext context;
    private final ConfigAccess access;
    private final AccessKeys accessKeys;
    private final Namespaces namespaces;
    private final Duration waitMax;
    private final WaitingCallMetrics waitingCallMetrics = new WaitingCallMetrics();

    /// @param waitMax how long a request waits if no namespace changes
    public NotificationRoutes(
            ProtocolContext context,
            ConfigAccess access,
            AccessKeys accessKeys,
            Namespaces namespaces,
            Duration waitMax) {
        this.context = context;
        this.access = access;
        this.accessKeys = accessKeys;
        this.namespaces = namespaces;
        this.waitMax = waitMax;
        context.waitingCalls().register("apollo_notification", waitingCallMetrics);
    }

    public List<ApolloRoute> all() {
        return List.of(accessKeys.route("/notifications/v2", request -> request.parameter("appId"), this::await));
    }

    private CompletableFuture<ApolloResponse> await(ApolloRequest request, Caller caller) {
        String application = request.parameter("appId");

        List<ApolloConfigNotification> known = ApolloRequest.parse(request.parameter("notifications"), LIST.getType());
        if (known == null || known.isEmpty() || known.size() > NAMESPACES_MAX) {
            throw ApolloRequest.invalid("notifications must have 1 to " + NAMESPACES_MAX + " namespaces");
        }
        if (known.stream().anyMatch(each -> each == null || each.getNamespaceName() == null)) {
            throw ApolloRequest.invalid("each of the notifications needs a namespaceName");
        }
        String cluster = request.parameter("cluster");
        var client = ConfigRoutes.client(request);
        var interests = known.stream()
                .map(each -> new Interest(
                        each.getNamespaceName(),
                        namespaces.id(request.environment(), application, cluster, each.getNamespaceName()),
                        client,
                        each.getNotificationId()))
                .toList();
        request.activity().waits();
        var poll = new Poll(caller, interests, request.activity());
        poll.begin();
        return poll.response;
    }

    /// One namespace that a client waits for.
    ///
    /// @param name the namespace's name as the client spells it
    /// @param known the revision of the client's last notification, or -1 if it has had none
    private record Interest(String name, NamespaceId id, ConfigClient client, long known) {
        Interest at(ConfigAccess.Target target) {
            return new Interest(name, target.namespace(), target.client(), known);
        }

        ApolloConfigNotification notification(long revision) {
            var notification = new ApolloConfigNotification(name, revision);
            // The client sends this revision back when it reads the namespace, so that it never gets an older
            // state.
            notification.addMessage(String.join("+", id.application(), id.cluster(), id.name()), revision);
            return notification;
        }
    }

    /// The result of checking a client's namespaces.
    ///
    /// @param readable the namespaces that the client may read, with their names spelled as they
    ///     are stored
    /// @param changes notifications for the changes that the client does not know yet
    /// @param followed the readable namespaces, and those that they inherit from or fall back to
    private record State(List<Interest> readable, List<ApolloConfigNotification> changes, Set<NamespaceId> followed) {}

    /// One long-poll request. Its response lists all namespaces that have changed, or is "304 Not
    /// Modified" after the timeout.
    private final class Poll implements StreamObserver<List<ApolloConfigNotification>> {
        private final CompletableFuture<ApolloResponse> response = new CompletableFuture<>();
        private final Caller caller;
        private final List<Interest> interests;
        private final RequestActivity activity;
        private final WaitingCall<List<ApolloConfigNotification>> call;

        Poll(Caller caller, List<Interest> interests, RequestActivity activity) {
            this.activity = activity;
            this.caller = caller;
            this.interests = interests;
            this.call = context.waitingCalls().movable(this, waitingCallMetrics);
        }

        void begin() {
            Background.logFailure(response.whenComplete((_, _) -> {
                if (response.isCancelled()) {
                    call.cancel();
                }
            }));
            Background.logFailure(access.list(caller, this::read).whenComplete((state, error) -> {
                if (error != null) {
                    call.onError(error);
                    return;
                }
                state.followed().forEach(each -> activity.polls(NameKind.CONFIG, each.path(), false));
                if (state.changes().isEmpty()) {
                    call.setTimeout(waitMax.toMillis(), () -> call.onNext(List.of()));
                    call.hold(() -> subscribe(state.readable()));
                } else {
                    call.onNext(state.changes());
                }
            }));
        }

        /// Checks which namespaces have changed. Namespaces that the client may not read are
        /// skipped. The request only fails if the client may read none of them.
        private State read(ConfigReader reader) {
            String application =
                    Namespaces.application(access, reader, interests.getFirst().id());
            var readable = interests.stream()
                    .map(each ->
                            each.at(ConfigRoutes.target(access, caller, reader, application, each.id(), each.client())))
                    .filter(each -> access.mayRead(caller, ConfigPermission.RELEASES, each.id()))
                    .toList();
            if (readable.isEmpty()) {
                throw ErrorKind.PERMISSION_DENIED.because(
                        "the user may read none of these namespaces: it needs READ for config/"
                                + interests.getFirst().id().path());
            }
            var changes = new ArrayList<ApolloConfigNotification>();
            long lostRevision =
                    Math.min(context.member().store().sites().lostWrites().revision(), reader.storeRevision());
            Set<NamespaceId> followed = new LinkedHashSet<>();
            for (Interest interest : readable) {
                ConfigLookup lookup =
                        reader.lookup(interest.id(), interest.client().zone());
                lookup.levels()
                        .forEach(level -> followed.addAll(
                                ConfigReader.clusters(level, interest.client().zone())));
                long changed = lookup.revision();
                // After a promotion with loss, the client may have a release that this cluster has never seen.
                long revision = changed > 0 || interest.known() > 0 ? Math.max(changed, lostRevision) : changed;
                // A known revision above the store's comes from before a backup was restored, so the client must
                // reload.
                if (revision > Math.max(0, interest.known()) || interest.known() > reader.storeRevision()) {
                    changes.add(interest.notification(revision));
                }
            }
            return new State(readable, changes, followed);
        }

        /// Subscribes to changes of the namespaces.
        ///
        /// @return an action that cancels the subscriptions
        private Runnable subscribe(List<Interest> readable) {
            List<Subscription> subscriptions = new ArrayList<>();
            for (Interest interest : readable) {
                subscriptions.add(access.subscribe(
                        caller,
                        interest.id(),
                        interest.client(),
                        Math.max(0, interest.known()),
                        revision -> changed(interest, revision),
                        call::onError));
            }
            return () -> subscriptions.forEach(Subscription::close);
        }

        /// Responds after one namespace has changed. The other namespaces are checked again,
        /// because several may have changed together. If that read fails, for example without a
        /// leader, only this namespace is reported.
        private void changed(Interest interest, long revision) {
            if (interests.size() == 1) {
                call.onNext(List.of(interest.notification(revision)));
            } else {
                Background.logFailure(access.list(caller, this::read)
                        .whenComplete((state, error) -> call.onNext(
                                error == null && !state.changes().isEmpty()
                                        ? state.changes()
                                        : List.of(interest.notification(revision)))));
            }
        }

        @Override
        public void onNext(List<ApolloConfigNotification> changes) {
            response.complete(changes.isEmpty() ? ApolloResponse.NOT_MODIFIED : ApolloResponse.json(changes));
        }

        @Override
        public void onError(Throwable cause) {
            response.completeExceptionally(cause);
        }

        @Override
        public void onCompleted() {}
    }
}
