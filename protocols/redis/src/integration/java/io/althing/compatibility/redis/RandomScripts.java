package io.althing.compatibility.redis;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Lua programs from a grammar, whose results depend neither on the processor nor on the order of a
/// table's keys.
final class RandomScripts {
    /// A line has a symbol and some of its choices, which `;` separates. The choices of a symbol in
    /// lower case end the recursion of the same one in capitals.
    private static final Map<String, List<String>> GRAMMAR = """
            P return @V; return {@V, @V}; return tostring(@N); return @S; return {@M}; return {pcall(@F)}
            P local a, b = @N, @S if @B then a, b = b, a elseif @B then b = b .. a end return {a, b}
            P local t = {} for i = @I, @I, @d do t[#t + 1] = i .. @S if @B then break end end return t
            P local t = {} for a, b in string.gmatch(@S, @Q) do t[#t + 1] = {a, b} end return t
            P local t = {@N, @N, @N} table.sort(t) table.insert(t, 2, @S) table.remove(t) return table.concat(t, @s)
            P redis.call('set', 'k', @N) return redis.call('get', 'k'); return cjson.encode(@J)
            P return string.format(@G, @N); return string.format(@D, @I); return struct.pack(@W, @I, @I)
            P local f = @W return {struct.unpack(f, struct.pack(f, @I, @I))}; return {string.gsub(@S, @Q, @R)}
            P return {struct.unpack('Bc0I', struct.pack('Bc0I', 3, 'abc', @I))}; return cjson.decode(@j)
            F function() return @V end; function() error(@S) end; function() error(@S, 0) end
            F function() return @S + @N end; function() return @N < @S end; function() return @S .. {} end
            V @N; @S; @B; {@V, @V}; (@B and @V or @V); (select(@d, @V, @V, @V)); cjson.decode(cjson.encode(@J))
            v 1; 'a'; true; false; nil
            N @n; @I; (@N + @N); (@N - @N); (@N * @n); (@N / @d); (@N % @d); (- @N); @n + @n * @d; @d ^ 2
            N math.floor(@N); math.ceil(@N); math.abs(@N); math.max(@N, @N); math.min(@N, @N); math.fmod(@N, @d)
            N (tonumber(@S) or 7); (math.modf(@N)); math.sqrt(math.abs(@N)); ('12' + @N)
            n 0.1; 2.5; 0.5; -1.5; 1e15; 1800000000001; 1e-7; 123456.789; 9007199254740993; 0xff; 1e21; 3
            I @i; @i; #(@S); (@I + @i); bit.band(@I, 255); bit.bxor(@i, @i); bit.lshift(@i, 2); bit.arshift(@I, 1)
            i 0; 1; 2; 3; 5; 10; (-1); (-2); (-7); 100
            d 1; 2; 3; (-1); (-3)
            S @s; @s; (@S .. @S); (@S .. (@N)); tostring(@N); string.sub(@S, @i, @i); (@S):upper(); (@S):reverse()
            S string.rep(@s, @d); string.format(@G, @N); string.format(@D, @I); string.format(@T, @s)
            S (string.gsub(@S, @Q, @R)); (string.match(@S, @Q) or 'none') .. ''; bit.tohex(@I); cjson.encode(@J)
            s ''; 'a'; 'lock:42:owner'; 'Hello World'; ' 12 '; '0x1F'; '1e2'; 'a.b(c(d))-e'; 'a"/\\\\\\n'; '\\200\\1'
            B @N < @N; @N >= @N; @S == @S; (not (@B)); (@B and @B); (@B or @B); @N ~= @S; type(@V) == 'string'
            b true; false; nil
            M string.find(@S, @Q); string.find(@S, @Q, @i); string.find(@S, @s, @i, true); string.match(@S, @Q, @i)
            M string.byte(@S, @i, @i); string.gsub(@S, @Q, @R, @d); unpack({@N, @S, @N}, @d, @d)
            Q '@A'; '^@A'; '@A$'; '@A@A'; '(@A)@A'; '(@A)(@A)'; '()@A'; '(@A)%1'
            A @a; @a*; @a+; @a-; @a?; %b(); %f[%w]; @A@A
            a .; %a; %d; %s; %w; %W; %p; %u; %x; o; l; :; %.; [a-f]; [^:]; [%d.]
            R '-'; '%0%0'; '<%1>'; '%%'; string.upper; {a = 'x', o = false, l = 1}; function(x) return x .. x end
            G '%@f@w@pf'; '%@f@w@pe'; '%@f@w@pg'; '%@f@w@pG'; '%.17g'; '%.0f'; '%s'
            D '%@f@w@pd'; '%@w@px'; '%#@wX'; '%#o'; '%@wu'; '%05i%%'
            T '%@w@ps'; '%-@ws|'; '%q'
            f ; ; -; +; 0; #; +0
            w ; ; 1; 8; 20
            p ; ; .0; .1; .3; .14
            W '@e@c@c'; '!4@e@c@c'; '@e@cx@c'
            e ; <; >
            c b; B; h; H; i; I; i3; I2; l; d; f
            J @N; @S; @B; {@J, @J}; {key = @J}; {}; cjson.null; {[2] = @J}; {[@s] = @J}
            j '[1,2.5,"a"]'; '"\\\\u00e9\\\\n"'; ' [ [], [true,null,1] ] '; '1e3'; '[1,'; '{"a"}'; 'nul'; '[1] 2'
            """.lines()
            .flatMap(line -> Pattern.compile("; ")
                    .splitAsStream(line.substring(2))
                    .map(choice -> Map.entry(line.substring(0, 1), choice)))
            .collect(Collectors.groupingBy(
                    Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toList())));

    private static final Pattern SYMBOL = Pattern.compile("@(\\w)");
    private static final int DEPTH = 4;

    private final SplittableRandom random;

    RandomScripts(long seed) {
        this.random = new SplittableRandom(seed);
    }

    List<String> next() {
        return List.of("eval", expand("P", 0), "0");
    }

    private String expand(String symbol, int depth) {
        boolean isEnd = depth >= DEPTH && "VNISBA".contains(symbol);
        List<String> choices = GRAMMAR.get(isEnd ? symbol.toLowerCase(Locale.ROOT) : symbol);
        return SYMBOL.matcher(choices.get(random.nextInt(choices.size())))
                .replaceAll(found -> Matcher.quoteReplacement(expand(found.group(1), depth + 1)));
    }
}
