package io.althing.feature.kubernetes.service;

import static io.althing.feature.kubernetes.service.SoloApi.MAPS;
import static io.althing.feature.kubernetes.service.SoloApi.OPTIONS;
import static io.althing.feature.kubernetes.service.SoloApi.failureOf;
import static io.althing.feature.kubernetes.service.SoloApi.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ListOptions;
import io.althing.feature.kubernetes.api.ListPart;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.ObjectWatch;
import io.althing.feature.kubernetes.object.Metadata;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ObjectReadsTest {
    private final SoloApi solo = new SoloApi(null);
    private final ObjectApi api = solo.api;

    @AfterEach
    void close() {
        solo.close();
    }

    private static List<String> take(ObjectWatch watch, int count) {
        var events = new ArrayList<String>();
        while (events.size() < count) {
            watch.next()
                    .join()
                    .forEach(each -> events.add(
                            each.type() + " " + Metadata.name(each.object().tree()) + " "
                                    + Metadata.revision(each.object().tree())));
        }
        return events;
    }

    @Test
    void pagesOfAnyEarlierRevisionShowWhatExistedThen() {
        var random = new SplittableRandom(7);
        var state = new TreeMap<String, ObjectNode>();
        var states = new TreeMap<Long, List<ObjectNode>>();
        for (int i = 0; i < 120; i++) {
            String name = "m" + random.nextInt(12);
            if (!state.containsKey(name)) {
                state.put(name, solo.create(MAPS, name, "{}"));
            } else if (random.nextBoolean()) {
                state.put(name, solo.patch(MAPS, name, "{'data':{'a':'" + i + "'}}"));
            } else {
                solo.delete(MAPS, name, "{}");
                state.remove(name);
            }
            states.put(solo.revision(), List.copyOf(state.values()));
        }
        long compacted = states.firstKey() + 40;
        solo.compact(compacted);
        states.tailMap(compacted).forEach((revision, expected) -> {
            var found = new ArrayList<ObjectNode>();
            int limit = 1 + random.nextInt(4);
            for (ListOptions options = ListOptions.ALL.at(revision, "Exact").page(limit, ""); ; ) {
                ListPart part = api.list(MAPS, "default", options).join();
                for (part.items().forEach(each -> found.add(each.tree())); part.next() != null; ) {
                    part = part.next().get().join();
                    part.items().forEach(each -> found.add(each.tree()));
                }
                if (part.continueToken().isEmpty()) {
                    break;
                }
                options = ListOptions.ALL.page(limit, part.continueToken());
            }
            assertThat(found).as("revision %d", revision).isEqualTo(expected);
        });
        assertThat(failureOf(api.list(MAPS, "", ListOptions.ALL.at(compacted - 1, "Exact")))
                        .code())
                .isEqualTo(410);
        assertThat(failureOf(api.list(MAPS, "", ListOptions.ALL.at(solo.revision() + 1, "")))
                        .code())
                .isEqualTo(504);
    }

    @Test
    void anExpiredTokenOffersOneForTheLatestRevision() {
        List.of("a", "b").forEach(name -> solo.create(MAPS, name, "{}"));
        ListPart first = api.list(MAPS, "", ListOptions.ALL.page(1, "")).join();
        assertThat(first.remaining()).isOne();
        solo.compact(Metadata.revision(solo.create(MAPS, "c", "{}")));
        var expired = failureOf(api.list(MAPS, "", ListOptions.ALL.page(5, first.continueToken())));
        assertThat(expired.code()).isEqualTo(410);
        assertThat(api.listAll(
                                MAPS,
                                "",
                                ListOptions.ALL.page(
                                        5,
                                        expired.status()
                                                .at("/metadata/continue")
                                                .asText()))
                        .join())
                .map(Metadata::name)
                .containsExactly("b", "c");
    }

    @Test
    void aLargeListComesInSmallPartsAndSelectorsChooseWhatIsDeleted() {
        for (int i = 0; i < 8; i++) {
            solo.create(
                    MAPS,
                    "m" + i,
                    "{'metadata':{'labels':{'n':'" + i % 2 + "'}},'data':{'a':'" + "x".repeat(100_000) + "'}}");
        }
        assertThat(api.list(MAPS, "", ListOptions.ALL).join().items()).hasSize(3);
        assertThat(api.deleteCollection(
                                MAPS, "default", ListOptions.selecting("n=0", "metadata.name!=m2"), json("{}"), OPTIONS)
                        .join())
                .isEqualTo(3);
        assertThat(api.listAll(MAPS, "", ListOptions.ALL).join())
                .map(Metadata::name)
                .containsExactly("m1", "m2", "m3", "m5", "m7");
        assertThat(failureOf(api.list(MAPS, "", ListOptions.selecting("", "data.a=x"))))
                .hasMessage("field label not supported: data.a");
    }

    @Test
    void aWatchReportsObjectsThatEnterAndLeaveItsSelector() {
        long first = Metadata.revision(solo.create(MAPS, "a", "{'metadata':{'labels':{'on':''}}}"));
        try (var watch = api.watch(MAPS, "default", new ListOptions("on", "", "", "NotOlderThan", 0, "", true))
                .join()) {
            solo.create(MAPS, "b", "{}");
            solo.patch(MAPS, "b", "{'metadata':{'labels':{'on':''}}}");
            solo.patch(MAPS, "b", "{'data':{'a':''}}");
            solo.patch(MAPS, "a", "{'metadata':{'labels':null}}");
            solo.delete(MAPS, "b", "{}");
            solo.delete(MAPS, "a", "{}");
            assertThat(take(watch, 6))
                    .containsExactly(
                            "ADDED a " + first,
                            "BOOKMARK  " + first,
                            "ADDED b " + (first + 2),
                            "MODIFIED b " + (first + 3),
                            "DELETED a " + (first + 4),
                            "DELETED b " + (first + 5));
            watch.requestBookmark();
            assertThat(take(watch, 1)).containsExactly("BOOKMARK  " + (first + 6));
        }
    }

    @Test
    void aWatchEndsWhenItsRevisionIsCompactedOrATestExpiresIt() {
        long first = Metadata.revision(solo.create(MAPS, "a", "{}"));
        solo.create(MAPS, "b", "{}");
        solo.compact(Metadata.revision(solo.create(MAPS, "c", "{}")));
        try (var watch = api.watch(MAPS, "", ListOptions.ALL.at(first, "")).join()) {
            assertThat(failureOf(watch.next()).code()).isEqualTo(410);
        }
        try (var watch =
                api.watch(MAPS, "", ListOptions.ALL.at(solo.revision(), "")).join()) {
            var waiting = watch.next();
            assertThat(solo.service.faults().expireWatches()).isOne();
            assertThat(failureOf(waiting).code()).isEqualTo(410);
        }
    }

    @Test
    void theHistoryOutlivesADeletionAndARestoreBringsTheObjectBack() {
        long first = Metadata.revision(solo.create(MAPS, "m", "{'data':{'a':'1'}}"));
        solo.patch(MAPS, "m", "{'data':{'a':'2'}}");
        solo.delete(MAPS, "m", "{}");
        assertThat(api.restore(MAPS, "default", "m", first, OPTIONS).join().isCreated())
                .isTrue();
        api.create(
                        MAPS,
                        json("{'metadata':{'namespace':'default','name':'m'},'revision':" + (first + 1) + "}"),
                        OPTIONS.of("restore"))
                .join();
        assertThat(api.history(MAPS, "default", "m", 0, 10).join())
                .map(each -> each.type() + " " + each.user() + " "
                        + each.object().at("/data/a").asText())
                .containsExactly("MODIFIED ann 2", "ADDED ann 1", "DELETED ann 2", "MODIFIED ann 2", "ADDED ann 1");
        solo.compact(first + 1);
        assertThat(api.get(MAPS, "default", "m", "history").join().path("changes"))
                .hasSize(4);
        assertThat(failureOf(api.restore(MAPS, "default", "m", first, OPTIONS)).code())
                .isEqualTo(410);
    }
}
