package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.WRITE;
import static io.althing.feature.redis.state.command.RedisCommand.ofKey;
import static io.althing.feature.redis.state.command.RedisReplies.NULL;
import static io.althing.feature.redis.state.command.RedisReplies.NULL_ARRAY;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.bulk;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.command.RedisReplies.text;
import static io.althing.feature.redis.state.data.RedisTables.SCORES;
import static io.althing.feature.redis.state.data.RedisValue.Type.ZSET;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.GeoPoint;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables.Part;
import io.althing.feature.redis.state.data.RedisTables.Ranked;
import io.althing.feature.redis.state.data.RedisTables.Score;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The commands for places, which are members of a sorted set. An instance holds the options of one
/// search. A search examines all members.
final class GeoCommands {
    private static final int PLACE_STEPS = 20;

    /// The charge for each member that a search examines. It lets a request that writes search the
    /// largest key once, because all other writers wait meanwhile.
    private static final int SEARCH_STEPS = 100;

    private static final int PRINT_STEPS = 200;
    private static final List<String> DETAILS = List.of("withdist", "withhash", "withcoord");

    private record Found(Ranked member, double meters) {}

    private final RedisExecution run;
    private final RedisWords words;
    private final RedisKey key;
    private final boolean exists;
    private final Set<String> options = new TreeSet<>();
    private GeoPoint centre = new GeoPoint(0, 0);

    /// The radius of a circle, or the width and the height of a box, in the client's unit.
    private List<Double> size = List.of();

    private double unitMeters = 1;
    private String order = "";
    private long count = Long.MAX_VALUE;

    private GeoCommands(RedisExecution run, RedisWords words) {
        this.run = run;
        this.words = words;
        this.key = run.key(words);
        this.exists = run.database.find(key, ZSET) != null;
    }

    static List<RedisCommand> ofThirdLevel() {
        return List.of(
                ofKey("geoadd", -5, WRITE, GeoCommands::add),
                ofKey("geodist", -4, READ, GeoCommands::distance),
                ofKey("geopos", -2, READ, (run, words) -> each(run, words, NULL_ARRAY, GeoCommands::coordinates)),
                ofKey("geohash", -2, READ, (run, words) -> each(run, words, NULL, point -> text(point.geohash()))),
                ofKey("georadius", -6, WRITE, GeoCommands::radius),
                ofKey("georadius_ro", -6, READ, GeoCommands::radius),
                ofKey("georadiusbymember", -5, WRITE, GeoCommands::radius),
                ofKey("georadiusbymember_ro", -5, READ, GeoCommands::radius),
                ofKey("geosearch", -7, READ, (run, words) -> new GeoCommands(run, words).reply()),
                new RedisCommand(
                        "geosearchstore",
                        -8,
                        WRITE,
                        2,
                        1,
                        (run, words) ->
                                new GeoCommands(run, words.without(1)).store(run.key(words), "geosearchstore")));
    }

    private static GeoPoint point(RedisExecution run, RedisWords words, int position) {
        run.step(PLACE_STEPS
                + (words.get(position).length() + words.get(position + 1).length()) / 2);
        var point = new GeoPoint(words.real(position), words.real(position + 1));
        if (!point.isValid()) {
            throw new CommandException(String.format(
                    Locale.ROOT, "ERR invalid longitude,latitude pair %f,%f", point.longitude(), point.latitude()));
        }
        return point;
    }

    private static RedisReply add(RedisExecution run, RedisWords words) {
        int first = 2;
        var options = new TreeSet<String>();
        for (; first < words.size() && List.of("nx", "xx", "ch").contains(words.option(first)); first++) {
            options.add(words.option(first));
        }
        if ((words.size() - first) % 3 != 0 || options.containsAll(List.of("nx", "xx"))) {
            throw CommandException.syntax();
        }
        var add = new ArrayList<>(words.words().subList(0, first));
        add.set(0, Bytes.utf8("zadd"));
        for (int i = first; i < words.size(); i += 3) {
            add.add(RedisNumbers.bytesOf(point(run, words, i).score()));
            add.add(words.get(i + 2));
        }
        return run.run(new RedisWords(add));
    }

    /// Runs one of the older `GEORADIUS` commands as the equivalent search.
    private static RedisReply radius(RedisExecution run, RedisWords words) {
        boolean isByMember = words.name().contains("member");
        int radiusAt = isByMember ? 3 : 4;
        var search = new ArrayList<>(
                List.of(words.get(0), words.get(1), Bytes.utf8(isByMember ? "frommember" : "fromlonlat")));
        search.addAll(words.words().subList(2, radiusAt));
        // Redis does not parse the radius if the key of the member is missing.
        boolean hasRadius = !isByMember || run.database.find(run.key(words)) != null;
        search.addAll(List.of(
                Bytes.utf8("byradius"),
                hasRadius ? words.get(radiusAt) : Bytes.utf8("0"),
                hasRadius ? words.get(radiusAt + 1) : Bytes.utf8("m")));
        RedisKey target = null;
        for (int i = radiusAt + 2; i < words.size(); i++) {
            boolean isStore = List.of("store", "storedist").contains(words.option(i))
                    && !words.name().endsWith("_ro");
            if (!isStore || words.option(i).equals("storedist")) {
                search.add(words.get(i));
            }
            if (isStore) {
                target = run.allowedKey(words.get(++i), true);
            }
        }
        var command = new GeoCommands(run, new RedisWords(search));
        return target == null ? command.reply() : command.store(target, "georadiusstore");
    }

    private static @Nullable GeoPoint placeOf(RedisExecution run, RedisKey key, Bytes name) {
        run.step(PRINT_STEPS);
        return SCORES.get(run.keys(), new Part(key, name)) instanceof Score score
                ? GeoPoint.ofScore(score.value())
                : null;
    }

    private static RedisReply each(
            RedisExecution run, RedisWords words, RedisReply missing, Function<GeoPoint, RedisReply> reply) {
        RedisKey key = run.key(words, ZSET);
        return array(words.from(2).stream()
                .map(name -> placeOf(run, key, name) instanceof GeoPoint point ? reply.apply(point) : missing));
    }

    private static RedisReply coordinates(GeoPoint point) {
        return array(new RedisReply.Real(point.longitude()), new RedisReply.Real(point.latitude()));
    }

    private static RedisReply rounded(double distance) {
        return text(new BigDecimal(distance).setScale(4, RoundingMode.HALF_EVEN).toPlainString());
    }

    private static double unitMeters(RedisWords words, int position) {
        return switch (words.option(position)) {
            case "m" -> 1;
            case "km" -> 1_000;
            case "ft" -> 0.3048;
            case "mi" -> 1_609.34;
            default -> throw new CommandException("ERR unsupported unit provided. please use M, KM, FT, MI");
        };
    }

    private static RedisReply distance(RedisExecution run, RedisWords words) {
        if (words.size() > 5) {
            throw CommandException.syntax();
        }
        double unit = words.size() == 5 ? unitMeters(words, 4) : 1;
        RedisKey key = run.key(words, ZSET);
        return placeOf(run, key, words.get(2)) instanceof GeoPoint one
                        && placeOf(run, key, words.get(3)) instanceof GeoPoint other
                ? rounded(one.metersTo(other) / unit)
                : NULL;
    }

    /// Parses the option at a position, and returns the number of its arguments.
    private int parseOption(int at, boolean isStore) {
        String option = words.option(at);
        int arguments = switch (option) {
            case "count", "frommember" -> 1;
            case "fromlonlat", "byradius" -> 2;
            case "bybox" -> 3;
            case "withdist", "withhash", "withcoord", "any", "asc", "desc" -> 0;
            default -> isStore && option.equals("storedist") ? 0 : words.size();
        };
        options.add(option);
        if (at + arguments >= words.size()
                || options.containsAll(List.of("frommember", "fromlonlat"))
                || options.containsAll(List.of("byradius", "bybox"))) {
            throw CommandException.syntax();
        }
        switch (option) {
            case "asc", "desc" -> order = option;
            case "count" -> count = words.integer(at + 1);
            case "fromlonlat" -> centre = point(run, words, at + 1);
            case "frommember" -> centre = exists ? member(words.get(at + 1)) : centre;
            case "byradius" -> parseSize(at, List.of("radius"));
            case "bybox" -> parseSize(at, List.of("width", "height"));
            default -> {}
        }
        if (count <= 0) {
            throw new CommandException("ERR COUNT must be > 0");
        }
        return arguments;
    }

    private GeoPoint member(Bytes name) {
        if (placeOf(run, key, name) instanceof GeoPoint point) {
            return point;
        }
        throw new CommandException("ERR member " + new RedisWords(List.of(name)).quoted(0) + " does not exist");
    }

    private void parseSize(int at, List<String> names) {
        run.step(PRINT_STEPS);
        size = IntStream.range(0, names.size())
                .mapToObj(i -> RedisNumbers.realOf(words.text(at + 1 + i)))
                .toList();
        if (size.contains(Double.NaN)) {
            throw new CommandException("ERR need numeric " + names.get(size.indexOf(Double.NaN)));
        }
        if (size.stream().anyMatch(each -> each < 0)) {
            throw new CommandException("ERR " + String.join(" or ", names.reversed()) + " cannot be negative");
        }
        unitMeters = unitMeters(words, at + 1 + names.size());
    }

    private void parse(boolean isStore) {
        int at = 2;
        while (at < words.size()) {
            at += 1 + parseOption(at, isStore);
        }
        if (isStore && DETAILS.stream().anyMatch(options::contains)) {
            throw new CommandException(
                    "ERR GEOSEARCHSTORE is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
        }
        if (!options.contains("frommember") && !options.contains("fromlonlat")) {
            throw new CommandException(
                    "ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for " + words.quoted(0));
        }
        if (size.isEmpty()) {
            throw new CommandException(
                    "ERR exactly one of BYRADIUS, BYBOX and BYPOLYGON can be specified for " + words.quoted(0));
        }
        if (options.contains("any") && !options.contains("count")) {
            throw new CommandException("ERR the ANY argument requires COUNT argument");
        }
    }

    private boolean contains(GeoPoint point) {
        if (size.size() == 1) {
            return centre.metersTo(point) <= size.getFirst() * unitMeters;
        }
        var corner = new GeoPoint(centre.longitude(), point.latitude());
        return point.metersTo(corner) <= size.getFirst() * unitMeters / 2
                && centre.metersTo(corner) <= size.getLast() * unitMeters / 2;
    }

    private List<Found> search() {
        var found = new ArrayList<Found>();
        for (Ranked member : SortedSetRanges.members(run, key)) {
            run.step(SEARCH_STEPS);
            GeoPoint point = GeoPoint.ofScore(member.score());
            if (contains(point)) {
                found.add(new Found(member, centre.metersTo(point)));
            }
        }
        // Without an order, Redis may return the places in any order, and with `ANY` it may choose any of them.
        Comparator<Found> nearestFirst = Comparator.comparingDouble(Found::meters);
        found.sort(order.equals("desc") ? nearestFirst.reversed() : nearestFirst);
        return found.subList(0, (int) Math.min(count, found.size()));
    }

    private RedisReply reply() {
        parse(false);
        List<String> details = DETAILS.stream().filter(options::contains).toList();
        return array(search().stream().map(each -> {
            RedisReply name = bulk(each.member.member());
            return details.isEmpty()
                    ? name
                    : array(Stream.concat(Stream.of(name), details.stream().map(detail -> detail(detail, each))));
        }));
    }

    private RedisReply detail(String name, Found found) {
        run.step(PLACE_STEPS);
        return switch (name) {
            case "withdist" -> rounded(found.meters / unitMeters);
            case "withhash" -> integer((long) found.member.score());
            default -> coordinates(GeoPoint.ofScore(found.member.score()));
        };
    }

    private RedisReply store(RedisKey target, String event) {
        parse(true);
        List<Ranked> members = search().stream()
                .map(each -> options.contains("storedist")
                        ? new Ranked(key, Ranked.orderOf(each.meters / unitMeters), each.member.member())
                        : each.member)
                .toList();
        return SortedSetRanges.store(run, target, members, event);
    }
}
