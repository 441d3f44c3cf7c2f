package io.althing.protocol.redis.channel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.data.SubscriberCount;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Chooses the subscriber counts that go into the log with a script or a transaction, so that its
/// `PUBLISH` commands return the same number on all members. A script can compute the name of its
/// channel at run time, so all subscriptions of this member are included, up to [#BYTES_MAX].
public final class SubscriberCounts {
    @Limit(
            of = "subscriptions that a script or a transaction can count, with 16 bytes added to each name",
            per = Limit.Per.CLUSTER,
            unit = Limit.Unit.BYTES,
            beyond = "PUBLISH does not count the others; channels that the commands name come first",
            unshared = "the subscriptions of other teams do not count")
    public static final int BYTES_MAX = 4 << 10;

    /// The maximum number of bytes of stored scripts that are searched for channel names. A short
    /// `EVALSHA` can refer to a long script, so the size of a transaction does not bound this work.
    private static final int SEARCHED_BYTES_MAX = 128 << 10;

    private static final int ENTRY_BYTES = 16;
    private static final Set<String> WITH_CHANNELS = Set.of("eval", "evalsha", "publish");
    private static final Pattern PUBLISH = Pattern.compile("publish", Pattern.CASE_INSENSITIVE);
    private static final Pattern QUOTE = Pattern.compile("['\"]");

    private SubscriberCounts() {}

    /// Returns the subscriber counts to send with these commands. The list is empty if the commands
    /// do not publish, so that the log entries of the usual lock scripts stay small.
    static List<SubscriberCount> of(List<RedisWords> commands, Caller caller, ChannelHub hub, StoreView store) {
        List<Bytes> named = new ArrayList<>();
        boolean mayPublish = false;
        Set<String> digests = new HashSet<>();
        long sourceBytes = 0;
        for (RedisWords words : commands) {
            if (WITH_CHANNELS.contains(words.name())) {
                named.addAll(words.words());
            }
            if (words.name().equals("evalsha") && digests.add(words.option(1))) {
                var script = sourceBytes < SEARCHED_BYTES_MAX
                        ? RedisTables.SCRIPTS.get(store.keys(RedisModule.NUMBER), words.option(1))
                        : null;
                // Assume that a script publishes if its source is unknown here: the search limit was reached, or
                // this member has not applied the script's loading yet.
                mayPublish |= script == null;
                named.add(script == null ? Bytes.EMPTY : script.source());
                sourceBytes += named.getLast().length();
            }
        }
        if (!mayPublish
                && named.stream().noneMatch(word -> PUBLISH.matcher(text(word)).find())) {
            return List.of();
        }
        Set<ChannelHub.Interest> interests = new LinkedHashSet<>();
        named.stream()
                .flatMap(word -> Stream.concat(Stream.of(word), quotedIn(word)))
                .filter(channel -> hub.subscribersOf(channel) > 0)
                .forEach(channel -> interests.add(new ChannelHub.Interest(false, channel)));
        String user = store.auth().payerOf(Objects.requireNonNullElse(caller.user(), ""));
        interests.addAll(hub.interests(BYTES_MAX / ENTRY_BYTES, user));
        List<SubscriberCount> counts = new ArrayList<>();
        long freeBytes = BYTES_MAX;
        for (ChannelHub.Interest each : interests) {
            long bytes = (long) ENTRY_BYTES + each.name().length();
            if (bytes <= freeBytes) {
                freeBytes -= bytes;
                counts.add(new SubscriberCount(each.name(), each.isPattern(), hub.subscribersOf(each, user)));
            }
        }
        return counts;
    }

    /// Splits a text at its quotation marks. The pieces include all string constants of a script,
    /// and so its literal channel names.
    private static Stream<Bytes> quotedIn(Bytes word) {
        return QUOTE.splitAsStream(text(word)).map(piece -> Bytes.wrap(piece.getBytes(ISO_8859_1)));
    }

    private static String text(Bytes word) {
        return new String(word.array(), ISO_8859_1);
    }
}
