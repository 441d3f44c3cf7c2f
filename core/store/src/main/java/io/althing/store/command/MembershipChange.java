package io.althing.store.command;

import java.util.List;

/// Changes of the intended members. While authentication is on only root is allowed to make them,
/// except for [Publish].
public sealed interface MembershipChange extends Command {
    /// The member concerned.
    long id();

    /// A member publishes its name, its client URLs and the id of its data directory.
    ///
    /// @param peerUrls used only if none are known
    /// @param featureLevel that its program supports; see [io.althing.store.cluster.FeatureLevel]
    /// @param modules numbers of its state machine modules, sorted
    record Publish(
            long id,
            String name,
            List<String> peerUrls,
            List<String> clientUrls,
            String directory,
            int featureLevel,
            List<Integer> modules)
            implements MembershipChange {
        /// Without modules.
        public Publish(
                long id,
                String name,
                List<String> peerUrls,
                List<String> clientUrls,
                String directory,
                int featureLevel) {
            this(id, name, peerUrls, clientUrls, directory, featureLevel, List.of());
        }

        public Publish {
            modules = List.copyOf(modules);
            peerUrls = List.copyOf(peerUrls);
            clientUrls = List.copyOf(clientUrls);
        }

        public Publish withModules(List<Integer> others) {
            return new Publish(id, name, peerUrls, clientUrls, directory, featureLevel, others);
        }
    }

    /// @param id chosen before proposing; never used by another member
    /// @param isLearner whether it stays a learner until it is promoted
    /// @param learnersMax refused if there are so many permanent learners already
    record Add(long id, List<String> peerUrls, boolean isLearner, int learnersMax) implements MembershipChange {
        public Add {
            peerUrls = List.copyOf(peerUrls);
        }
    }

    record Remove(long id) implements MembershipChange {}

    /// Another member replaces this one: it starts as a learner, and once it has caught up both
    /// change roles in one step.
    ///
    /// @param replacement its id, chosen before proposing; never used by another member
    /// @param peerUrls of the new member, which may be those of the old one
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

    /// A learner becomes a voter as soon as it has caught up.
    record Promote(long id) implements MembershipChange {}

    /// Cancels a promotion that did not complete.
    record CancelPromotion(long id) implements MembershipChange {}
}
