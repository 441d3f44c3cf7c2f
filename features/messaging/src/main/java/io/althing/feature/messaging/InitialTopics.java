package io.althing.feature.messaging;

import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.migration.InitialDataWriter;
import io.althing.store.StoreView;
import io.althing.store.command.Command;

/// Creates the topics that a new cluster's initial data lists.
final class InitialTopics implements InitialDataWriter.Topics {
    @Override
    public boolean exists(StoreView store, String name) {
        return MessagingTables.TOPICS.contains(store.keys(MessagingModule.NUMBER), name);
    }

    @Override
    public Command create(String name, String type, int queues) {
        var save = new MessagingOperation.SaveTopic(Topic.of(name, TopicType.valueOf(type), queues), true);
        return MessagingModule.MACHINE.command(MessagingRequest.of(save));
    }
}
