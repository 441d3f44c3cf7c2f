package io.althing.compatibility.terraform.language;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import java.util.Random;

/// Generates expressions from a grammar in which `#S`, `#N`, `#B`, `#L`, `#M` and `#A` stand for a
/// string, number, bool, list, map and anything. One operand in 25 has the wrong type.
final class RandomExpressions {
    private static final Map<Character, String> LEAVES = Map.of(
            'S', "\"\" ; \"a\" ; \"b\" ; \"12\" ; \"true\" ; \"x,y z\" ; \"Éé\\n\" ; \" pad \"",
            'N', "0 ; 1 ; 2 ; 3 ; -1 ; 7 ; 0.5 ; 2.25 ; 100 ; 1e3",
            'B', "true ; false",
            'L',
                    "[] ; [\"a\"] ; [\"b\", \"a\", \"b\"] ; [3, 1, 2] ; [1, \"a\"] ;"
                            + " tolist([\"x\", \"\"]) ; toset([2, 10])",
            'M', "{} ; { a = 1 } ; { a = \"x\", b = \"y\" } ; tomap({ b = 2, c = 3 }) ; { a = [1], b = true }");
    private static final Map<Character, String> RULES = Map.of(
            'S', """
                "<${#S}|${#N}>" ; "%{if #B}${#S}%{else} no %{~endif}" ; "%{for k, v in #L}${k}=${v},%{endfor}" ;
                upper(#S) ; lower(#S) ; title(#S) ; trimspace(#S) ; chomp(#S) ; strrev(#S) ; trim(#S, #S) ;
                substr(#S, #N, #N) ; join(#S, #L) ; replace(#S, #S, #S) ; replace(#S, "/[a-z]+/", "($0)") ;
                format("%s/%5.1f/%v", #S, #N, #A) ; jsonencode(#A) ; yamlencode(#A) ; base64encode(#S) ;
                urlencode(#S) ; md5(#S) ; tostring(#N) ; coalesce(#S, #S) ; (#B ? #S : #N) ; indent(2, #S)""",
            'N', """
                #N + #N ; #N - #N ; #N * #N ; (#N + #N) * #N ; (#N / 7) ; (#N / 4) ; (#N % 3) ; -(#N) ; abs(#N) ;
                floor(#N) ; ceil(#N) ; min(#N, #N) ; max(#L...) ; length(#L) ; length(#S) ; length(#M) ;
                sum(#L) ; (#B ? #N : #N) ; tonumber(#S) ; index(#L, #S)""",
            'B', """
                #B && #B ; #B || #B ; !(#B) ; (#N < #N) ; (#N >= #N) ; (#A == #A) ; (#L != #L) ; contains(#L, #S) ;
                can(#A) ; startswith(#S, #S) ; alltrue([#B, #B]) ; anytrue([#B, #B])""",
            'L', """
                [#A, #A] ; [#S, #S] ; [for v in #L : [v, #N] if #B] ; [for k, v in #M : k] ; concat(#L, #L) ;
                flatten([#L, #L]) ; distinct(#L) ; compact(#L) ; sort(#L) ; reverse(#L) ; slice(#L, 0, 1) ;
                split(#S, #S) ; keys(#M) ; values(#M) ; tolist(#L) ; toset(#L) ; setunion(#L, #L) ;
                setsubtract(#L, #L) ; chunklist(#L, 2) ; (#B ? #L : #L) ; (#A)[*] ; [#M, #M][*].a ;
                coalescelist(#L, #L) ; formatlist("%v!", #L) ; setproduct(#L, #L) ; regexall("[a-z]", #S)""",
            'M', """
                { a = #A, (#S) = #A } ; { for k, v in #M : upper(k) => v } ; { for v in #L : v => #N... } ;
                merge(#M, #M) ; tomap(#M) ; zipmap(["a", "b"], [#A, #A]) ; (#B ? #M : #M) ;
                jsondecode(jsonencode(#M))""",
            'A', """
                #S ; #N ; #B ; #L ; #M ; #S ; #L ; #M ; null ; (#L)[#N] ; (#M).a ; lookup(#M, #S, #A) ;
                element(#L, #N) ;
                try((#M).b, #A) ; one(#L) ; (#B ? #A : null)""");

    private final Random random;

    RandomExpressions(long seed) {
        random = new Random(seed);
    }

    String next() {
        return expand(kind(), 1 + random.nextInt(3));
    }

    private char kind() {
        return "SNBLM".charAt(random.nextInt(5));
    }

    private String expand(char kind, int depth) {
        String[] choices = requireNonNull(depth > 0 ? RULES.get(kind) : LEAVES.get(kind == 'A' ? kind() : kind))
                .split(";");
        String[] parts = choices[random.nextInt(choices.length)].strip().split("#");
        var text = new StringBuilder(parts[0]);
        for (int i = 1; i < parts.length; i++) {
            text.append(expand(random.nextInt(25) == 0 ? kind() : parts[i].charAt(0), depth - 1 - random.nextInt(2)))
                    .append(parts[i].substring(1));
        }
        return text.toString();
    }
}
