package io.althing.store.command;

import io.althing.store.cluster.AuditRecord;
import java.util.List;

/// A command that changes which members the cluster is meant to have. While authentication is on,
/// only root may send these commands, except for [Publish].
public sealed interface MembershipChange extends Command {
    /// Returns the id of the member that the command affects.
    long id();

    /// Stores the data that a member reports about itself: its name, its client URLs and the id of
    /// its data directory.
    ///
    /// @param peerUrls used only if the store has no record of this member yet
    /// @param featureLevel the highest [io.althing.store.cluster.FeatureLevel] that the member's
    ///     program supports
    /// @param modules the sorted numbers of the member's state machine modules
    /// @param auditRetentionMillis must be the default at feature level 1
    record Publish(
            long id,
            String name,
            List<String> peerUrls,
            List<String> clientUrls,
            String directory,
            int featureLevel,
            List<Integer> modules,
            long auditRetentionMillis)
            implements MembershipChange {
        /// Creates the command with an empty list of modules and the default retention.
        public Publish(
                long id,
                String name,
                List<String> peerUrls,
                List<String> clientUrls,
                String directory,
                int featureLevel) {
            this(
                    id,
                    name,
                    peerUrls,
                    clientUrls,
                    directory,
                    featureLevel,
                    List.of(),
                    AuditRecord.RETENTION_MILLIS_DEFAULT);
        }

        public Publish {
            modules = List.copyOf(modules);
            peerUrls = List.copyOf(peerUrls);
            clientUrls = List.copyOf(clientUrls);
        }

        public Publish with(List<Integer> others, long auditMillis) {
            return new Publish(id, name, peerUrls, clientUrls, directory, featureLevel, others, auditMillis);
        }
    }

    /// Adds a member to the cluster.
    ///
    /// @param id the new member's id, which is chosen before the command is proposed and must never
    ///     have been used
    /// @param isLearner whether the member stays a learner until it is explicitly promoted
    /// @param learnersMax adding a learner is refused if the cluster already has this many
    ///     permanent learners
    record Add(long id, List<String> peerUrls, boolean isLearner, int learnersMax) implements MembershipChange {
        public Add {
            peerUrls = List.copyOf(peerUrls);
        }
    }

    record Remove(long id) implements MembershipChange {}

    /// Replaces the member `id` by a new member. The new member starts as a learner. Once it has
    /// caught up, it takes over the old member's role in one step.
    ///
    /// @param replacement the new member's id, which is chosen before the command is proposed and
    ///     must never have been used
    /// @param peerUrls the new member's peer URLs, which may be those of the old member
    record Replace(long id, long replacement, List<String> peerUrls) implements MembershipChange {
        public Replace {
            peerUrls = List.copyOf(peerUrls);
        }
    }

    /// Changes the peer URLs of a member.
    record Update(long id, List<String> peerUrls) implements MembershipChange {
        public Update {
            peerUrls = List.copyOf(peerUrls);
        }
    }

    /// Promotes a learner: it becomes a voter as soon as it has caught up.
    record Promote(long id) implements MembershipChange {}

    /// Cancels a promotion that did not complete.
    record CancelPromotion(long id) implements MembershipChange {}
}
