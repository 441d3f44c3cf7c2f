package io.althing.cli.messaging;

import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.Listing;
import io.althing.cli.terminal.Json;
import io.althing.client.messaging.SubscriptionState;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// A row in the table of topics or groups. The table has a row for each subscription, whereas the
/// JSON has one object for each topic or group.
///
/// @param owner the topic or the group
record SubscriptionRow<T extends Record>(T owner, Optional<SubscriptionState> subscription) {
    static <T extends Record> Listing<SubscriptionRow<T>> listing(
            CommonOptions options, Stream<T> owners, Function<T, List<SubscriptionState>> subscriptions) {
        Stream<SubscriptionRow<T>> rows = owners.flatMap(owner -> options.isStructured()
                        || subscriptions.apply(owner).isEmpty()
                ? Stream.of(new SubscriptionRow<>(owner, Optional.empty()))
                : subscriptions.apply(owner).stream().map(each -> new SubscriptionRow<>(owner, Optional.of(each))));
        return new Listing<>(options, rows.iterator()).json(row -> Json.from(row.owner));
    }

    /// Adds the columns of the subscription, and prints the listing.
    static <T extends Record> void print(
            Listing<SubscriptionRow<T>> listing, String title, Function<SubscriptionState, String> name) {
        listing.column(title, row -> row.subscription.map(name))
                .text("WAITING", row -> row.subscription.map(each -> each.waiting() + each.retries() + each.blocked()))
                .text("DELIVERIES", row -> row.subscription.map(SubscriptionState::delivered))
                .text("IDLE CONSUMERS", row -> row.subscription.map(SubscriptionState::consumers))
                .print();
    }
}
