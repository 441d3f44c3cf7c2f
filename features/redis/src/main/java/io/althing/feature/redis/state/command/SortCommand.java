package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.WRITE;
import static io.althing.feature.redis.state.command.RedisCommand.ofKey;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.bulk;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.data.RedisTables.ITEMS;
import static io.althing.feature.redis.state.data.RedisValue.Type.HASH;
import static io.althing.feature.redis.state.data.RedisValue.Type.LIST;
import static io.althing.feature.redis.state.data.RedisValue.Type.PAGED;
import static io.althing.feature.redis.state.data.RedisValue.Type.SET;
import static io.althing.feature.redis.state.data.RedisValue.Type.STRING;
import static io.althing.feature.redis.state.data.RedisValue.Type.ZSET;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables.Content;
import io.althing.feature.redis.state.data.RedisTables.Position;
import io.althing.feature.redis.state.data.RedisTables.Ranked;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Implements `SORT` and `SORT_RO`. An instance holds the options of one command.
final class SortCommand {
    /// The charge for sorting one element, besides that of its bytes. It lets a request that writes
    /// sort the largest key once, because all other writers wait meanwhile.
    private static final int ELEMENT_STEPS = 100;

    private static final int PATTERN_STEPS = 20;

    private static final int COMPARED_BYTES_PER_STEP = 16;

    /// @param text what an alphabetic sort compares; null if the key of `BY` does not exist
    private record Weighted(
            Bytes element, double score, @Nullable Bytes text) {}

    private final RedisExecution run;
    private final List<String> gets = new ArrayList<>();
    private @Nullable String by;
    private @Nullable RedisKey target;
    private boolean isDescending;
    private boolean isAlphabetic;
    private long offset;
    private long count = -1;

    private SortCommand(RedisExecution run, RedisWords words, boolean mayStore) {
        this.run = run;
        for (int i = 2; i < words.size(); i++) {
            String option = words.option(i);
            if (option.equals("asc") || option.equals("desc")) {
                isDescending = option.equals("desc");
            } else if (option.equals("alpha")) {
                isAlphabetic = true;
            } else if (option.equals("limit") && i + 2 < words.size()) {
                offset = words.integer(++i);
                count = words.integer(++i);
            } else if (option.equals("store") && mayStore) {
                target = run.allowedKey(words.get(++i), true);
            } else if (option.equals("by")) {
                by = words.text(++i);
            } else if (option.equals("get")) {
                gets.add(words.text(++i));
            } else {
                throw CommandException.syntax();
            }
        }
    }

    static List<RedisCommand> ofThirdLevel() {
        return List.of(
                ofKey("sort", -2, WRITE, (run, words) -> new SortCommand(run, words, true).sort(run.key(words))),
                ofKey("sort_ro", -2, READ, (run, words) -> new SortCommand(run, words, false).sort(run.key(words))));
    }

    private RedisReply sort(RedisKey key) {
        RedisValue.Type type = run.database.find(key) instanceof RedisValue value ? value.type() : LIST;
        List<Bytes> elements = switch (type) {
            case SET -> SetCommands.members(run, key);
            case ZSET ->
                SortedSetRanges.members(run, key).stream().map(Ranked::member).toList();
            case LIST ->
                ITEMS.where(key).values(run.keys(), Integer.MAX_VALUE).stream()
                        .map(Content::bytes)
                        .toList();
            case STRING, PAGED, HASH -> throw CommandException.wrongType();
        };
        // A pattern without a star turns sorting off. A set has no order of its own that could be kept.
        boolean isSorted = by == null || by.contains("*");
        if (!isSorted && type == SET && (target != null || run.isInScript)) {
            by = null;
            isAlphabetic = true;
            isSorted = true;
        }
        List<Bytes> ordered =
                isSorted ? sorted(elements) : isDescending && type != SET ? elements.reversed() : elements;
        var result = new ArrayList<RedisReply>();
        ordered.stream()
                .skip(Math.max(0, offset))
                .limit(count < 0 ? Long.MAX_VALUE : count)
                .forEach(element -> {
                    for (String pattern : gets.isEmpty() ? List.of("#") : gets) {
                        result.add(bulk(lookUp(pattern, element)));
                    }
                });
        return target == null ? array(result.stream()) : store(target, result);
    }

    private RedisReply store(RedisKey key, List<RedisReply> result) {
        if (KeyspaceCommands.prepareStore(run, key, result.size())) {
            for (int i = 0; i < result.size(); i++) {
                Bytes element = result.get(i) instanceof RedisReply.Bulk(var bytes) ? bytes : Bytes.EMPTY;
                RedisDatabase.requireAtMost(element.length(), RedisDatabase.STRING_BYTES_MAX, "bytes in an element");
                ITEMS.put(run.workspace(), new Position(key, i), new Content(element));
            }
            run.database.changed(key, run.findOrNew(key, LIST), "sortstore");
        }
        return integer(result.size());
    }

    private List<Bytes> sorted(List<Bytes> elements) {
        var weighted = new ArrayList<Weighted>();
        for (Bytes element : elements) {
            Bytes text = by == null ? element : lookUp(by, element);
            run.step(
                    ELEMENT_STEPS + (element.length() + (text == null ? 0L : text.length())) / COMPARED_BYTES_PER_STEP);
            double score = isAlphabetic || text == null ? 0 : RedisNumbers.scoreOf(text.toString());
            if (Double.isNaN(score)) {
                throw new CommandException("ERR One or more scores can't be converted into double");
            }
            weighted.add(new Weighted(element, score + 0.0, text));
        }
        Comparator<Weighted> order = isAlphabetic
                ? Comparator.comparing((Weighted each) -> each.text != null)
                        .thenComparing(each -> Objects.requireNonNullElse(each.text, Bytes.EMPTY))
                : Comparator.comparingDouble(Weighted::score).thenComparing(Weighted::element);
        weighted.sort(isDescending ? order.reversed() : order);
        return weighted.stream().map(Weighted::element).toList();
    }

    /// Resolves a pattern of `BY` or `GET`. The pattern `#` is the element itself. Otherwise the
    /// element replaces the first star, and the result names a string, or `KEY->FIELD` of a hash.
    private @Nullable Bytes lookUp(String pattern, Bytes element) {
        int star = pattern.indexOf('*');
        run.step((star < 0 ? 2 : PATTERN_STEPS)
                + (pattern.length() + (long) element.length()) / COMPARED_BYTES_PER_STEP);
        if (star < 0) {
            return pattern.equals("#") ? element : null;
        }
        int arrow = pattern.indexOf("->", star);
        boolean hasField = arrow >= 0 && arrow + 2 < pattern.length();
        String name = pattern.substring(0, star)
                + new String(element.array(), StandardCharsets.ISO_8859_1)
                + pattern.substring(star + 1, hasField ? arrow : pattern.length());
        RedisKey key = run.allowedKey(Bytes.wrap(name.getBytes(StandardCharsets.ISO_8859_1)), false);
        if (!hasField) {
            return StringCommands.textIfString(run, key);
        }
        Bytes field = Bytes.wrap(pattern.substring(arrow + 2).getBytes(StandardCharsets.ISO_8859_1));
        return run.database.find(key) == null ? null : HashCommands.field(run, key, field);
    }
}
