package io.althing.platform.activity.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.api.v1.KindSpace;
import io.althing.node.Outcome;
import io.althing.platform.SoloMember;
import io.althing.platform.activity.NameKind;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.encoding.KeyspaceId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SpaceViewTest {
    private static final SpaceSource KEYS = new SpaceSource(
            NameKind.KEY,
            KeyspaceId.CLIENTS,
            '/',
            List.of(new SpaceSource.Part(prefix -> List.of(KeyRange.prefix(prefix)), key -> key)),
            team -> team + "/");

    private static KindSpace measure(SoloMember member, String prefix, int rowsMax) {
        var filter = new ViewFilter(member.store(), Caller.ANONYMOUS, Map.of());
        return new SpaceView(member, filter, KEYS, Bytes.utf8(prefix), rowsMax).measure(2);
    }

    private static List<String> sums(KindSpace space) {
        return space.getPrefixesList().stream()
                .map(each -> each.getName().toStringUtf8() + " " + each.getCount() + " " + each.getBytes())
                .toList();
    }

    @Test
    void tooManyRowsAreSampledAndALongerPrefixIsExact() {
        try (var member = new SoloMember()) {
            for (int i = 100; i < 700; i++) {
                // Each row has 100 bytes.
                put(member, (i < 550 ? "a/x/" : i < 699 ? "b/x/" : "c/x/") + i, "v".repeat(93));
            }

            KindSpace exact = measure(member, "", 600);
            assertThat(sums(exact)).containsExactly("a/ 450 45000", "b/ 149 14900");
            assertThat(exact).matches(all -> all.getBytes() == 60_000 && all.getIsTruncated() && !all.getIsSampled());

            KindSpace sampled = measure(member, "", 200);
            assertThat(sums(sampled)).containsExactly("a/ 450 45000", "b/ 150 15000");
            assertThat(sampled.getIsSampled()).isTrue();

            KindSpace narrowed = measure(member, "b/", 200);
            assertThat(sums(narrowed)).containsExactly("b/x/ 149 14900");
            assertThat(narrowed.getIsSampled()).isFalse();

            var all = new SpaceSource.Part(_ -> List.of(KeyRange.prefix(Bytes.EMPTY)), key -> key);
            var unsorted = new SpaceSource(NameKind.KEY, KeyspaceId.CLIENTS, '/', List.of(all), _ -> "");
            var filter = new ViewFilter(member.store(), Caller.ANONYMOUS, Map.of());
            assertThat(sums(new SpaceView(member, filter, unsorted, Bytes.utf8("c/"), 200).measure(2)))
                    .as("a few wanted rows are found among many others")
                    .containsExactly("c/x/ 1 100");
        }
    }

    private static void put(SoloMember member, String key, String value) {
        var done = new CompletableFuture<Outcome<CommandResult>>();
        member.write(new Command.Put(Bytes.utf8(key), Bytes.utf8(value), 0, false, false, false), done::complete);
        assertThat(done.join()).isInstanceOf(Outcome.Answered.class);
    }
}
