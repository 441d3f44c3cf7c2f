package io.althing.feature.consul.state;

import static io.althing.feature.consul.state.ConsulFixture.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.althing.platform.state.PageTokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyPageTest {
    private final ConsulFixture fixture = new ConsulFixture();

    private KeyPage page(String prefix, String separator, String token, int limit, Predicate<String> mayRead) {
        return KeyPage.read(fixture.store.keys(ConsulModule.NUMBER), prefix, separator, token, limit, mayRead);
    }

    private List<String> all(String prefix, String separator, int limit, Predicate<String> mayRead) {
        var names = new ArrayList<String>();
        String token = "";
        do {
            var page = page(prefix, separator, token, limit, mayRead);
            assertThat(page.items()).hasSizeLessThanOrEqualTo(limit);
            page.items().forEach(each -> names.add(each.name()));
            token = page.token();
        } while (!token.isEmpty());
        return names;
    }

    @Test
    void pagesHaveEachReadableKeyOrItsFolderOnce() {
        var random = new Random(46);
        var keys = new TreeSet<String>();
        for (int i = 0; i < 200; i++) {
            var key = new StringBuilder();
            random.ints(1 + random.nextInt(5), 0, 4).forEach(each -> key.append("ab/é".charAt(each)));
            keys.add(key.toString());
            fixture.done(set(key.toString(), "v"));
        }
        Predicate<String> mayRead = key -> key.hashCode() % 3 == 0;
        for (String prefix : List.of("", "a", "a/", "b/é")) {
            var readable = keys.stream()
                    .filter(key -> key.startsWith(prefix))
                    .filter(mayRead)
                    .toList();
            var folded = readable.stream()
                    .map(key -> key.indexOf('/', prefix.length()) < 0
                            ? key
                            : key.substring(0, key.indexOf('/', prefix.length()) + 1))
                    .distinct()
                    .toList();
            for (int limit : new int[] {1, 3, 1_000}) {
                assertThat(all(prefix, "", limit, mayRead)).isEqualTo(readable);
                assertThat(all(prefix, "/", limit, mayRead)).isEqualTo(folded);
            }
        }
    }

    @Test
    void aPageEndsAfterManyKeysOfOthersOrLargeValues() {
        for (int i = 0; i <= PageTokens.SCAN_MAX / 100; i++) {
            int batch = i;
            fixture.done(IntStream.range(0, 100)
                    .mapToObj(k -> set("a/" + batch + "-" + k, ""))
                    .toArray(KvOperation[]::new));
        }
        fixture.done(set("a/own", "v"));
        assertThat(page("", "/", "", 10, "a/own"::equals).items()).isEmpty();
        assertThat(all("", "/", 10, "a/own"::equals)).containsExactly("a/");

        IntStream.range(0, 4).forEach(i -> fixture.done(set("large/" + i, "v".repeat(400_000))));
        assertThat(page("large/", "", "", 10, _ -> true).items()).hasSize(3);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> page("", "", "~x", 10, _ -> true))
                .withMessageContaining("page token");
    }

    @Test
    void aLongSeparatorIsRefusedAsItsSearchWouldTakeLong() {
        String separator = "a".repeat(64) + "b";
        assertThatIllegalArgumentException().isThrownBy(() -> page("", separator, "", 1, _ -> true));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ConsulView(fixture.store.keys(ConsulModule.NUMBER)).keys("", separator));
    }
}
