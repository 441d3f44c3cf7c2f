package io.althing.protocol.redis.channel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.command.SubscriberCount;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.store.StoreView;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Chooses the [SubscriberCount]s that go into the log with a script or a transaction. A script can
/// compute the name of its channel, so all subscriptions of this member are added while they fit.
public final class SubscriberCounts {
    @Limit(
            of = "subscriptions that a script or a transaction can count, with 16 bytes added to each name",
            unit = Limit.Unit.BYTES,
            beyond = "PUBLISH does not count the others; channels that the commands name come first")
    public static final int BYTES_MAX = 4 << 10;

    /// How much source of stored scripts is searched for channel names. A short `EVALSHA` stands for a
    /// long script, so the size of a transaction does not bound this work.
    private static final int SEARCHED_BYTES_MAX = 128 << 10;

    private static final int ENTRY_BYTES = 16;
    private static final Set<String> WITH_CHANNELS = Set.of("eval", "evalsha", "publish");
    private static final Pattern PUBLISH = Pattern.compile("publish", Pattern.CASE_INSENSITIVE);
    private static final Pattern QUOTE = Pattern.compile("['\"]");

    private SubscriberCounts() {}

    /// Returns nothing for commands that do not publish, so that the usual lock scripts stay small.
    static List<SubscriberCount> of(List<RedisWords> commands, ChannelHub hub, StoreView store) {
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
                // A script may publish if it is not searched, or if this member has not applied its loading yet.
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
        interests.addAll(hub.interests(BYTES_MAX / ENTRY_BYTES));
        List<SubscriberCount> counts = new ArrayList<>();
        long freeBytes = BYTES_MAX;
        for (ChannelHub.Interest each : interests) {
            long bytes = (long) ENTRY_BYTES + each.name().length();
            if (bytes <= freeBytes) {
                freeBytes -= bytes;
                counts.add(new SubscriberCount(each.name(), each.isPattern(), hub.subscribersOf(each)));
            }
        }
        return counts;
    }

    /// Returns the pieces between quotation marks, among which are the string constants of a script.
    private static Stream<Bytes> quotedIn(Bytes word) {
        return QUOTE.splitAsStream(text(word)).map(piece -> Bytes.wrap(piece.getBytes(ISO_8859_1)));
    }

    private static String text(Bytes word) {
        return new String(word.array(), ISO_8859_1);
    }
}
