package io.althing.feature.messaging.service;

import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.DeleteGroupRequest;
import io.althing.api.v1.DeleteTopicRequest;
import io.althing.api.v1.FetchRequest;
import io.althing.api.v1.FindMessagesRequest;
import io.althing.api.v1.PublishRequest;
import io.althing.api.v1.SeekRequest;
import io.althing.api.v1.TakeRequest;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.activity.view.NameRule;
import java.util.List;

/// Describes topics and groups for the views of who uses what.
public final class MessagingUse implements FeatureUse {
    @Override
    public List<NameRule> rules() {
        return List.of(
                NameRule.ofText(NameKind.TOPIC, MessagingNames::permissionOfTopic),
                NameRule.ofText(NameKind.GROUP, MessagingNames::permissionOfGroup));
    }

    @Override
    public void describe(String method, Object request, RequestActivity activity) {
        switch (request) {
            case PublishRequest publish -> activity.write(NameKind.TOPIC, publish.getTopic());
            case CommitRequest commit -> publishes(commit.getMessagesList(), activity);
            case CommitKeysRequest commit -> publishes(commit.getMessagesList(), activity);
            case TakeRequest take -> {
                activity.polls(NameKind.TOPIC, take.getTopic(), false);
                activity.polls(NameKind.GROUP, take.getGroup(), false);
            }
            case FetchRequest fetch
            when fetch.getWaitMillis() > 0 -> activity.polls(NameKind.TOPIC, fetch.getTopic(), false);
            case FetchRequest fetch -> activity.read(NameKind.TOPIC, fetch.getTopic());
            case FindMessagesRequest find -> activity.read(NameKind.TOPIC, find.getTopic());
            case SeekRequest seek -> activity.write(NameKind.GROUP, seek.getGroup());
            case DeleteTopicRequest delete -> activity.write(NameKind.TOPIC, delete.getTopic());
            case DeleteGroupRequest delete -> activity.write(NameKind.GROUP, delete.getGroup());
            default -> {}
        }
    }

    private static void publishes(List<PublishRequest> messages, RequestActivity activity) {
        messages.stream()
                .map(PublishRequest::getTopic)
                .distinct()
                .forEach(each -> activity.write(NameKind.TOPIC, each));
    }
}
