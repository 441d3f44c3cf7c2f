package io.althing.protocol.etcd;

import io.althing.node.Member;
import io.althing.protocol.etcd.message.EtcdRequests;
import io.althing.protocol.etcd.message.EtcdResponses;
import io.althing.protocol.etcd.message.NewerFields;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.List;

/// Builds the responses of watch streams.
final class WatchResponses {
    /// etcd splits a watch response into fragments at the maximum request size plus this many
    /// bytes.
    private static final int FRAGMENT_EXTRA_BYTES = 512 << 10;

    private static final Bytes ZERO = Bytes.wrap(new byte[] {0});

    private final EtcdResponses responses;
    private final EncodedEvents events = new EncodedEvents();
    private final int fragmentBytes;

    WatchResponses(Member member, EtcdOptions options) {
        this.responses = new EtcdResponses(member);
        this.fragmentBytes = options.requestMaxBytes() + FRAGMENT_EXTRA_BYTES;
    }

    /// Returns the range of keys to watch. An empty key stands for the smallest possible key, which
    /// is a single zero byte.
    static KeyRange range(WatchCreateRequest request) {
        if (request.getKey().isEmpty()) {
            KeyRange rest = EtcdRequests.range(request.getKey(), request.getRangeEnd());
            return request.getRangeEnd().isEmpty() ? KeyRange.single(ZERO) : new KeyRange(ZERO, rest.to());
        }
        return EtcdRequests.range(request.getKey(), request.getRangeEnd());
    }

    private WatchResponse.Builder response(long watchId, long revision) {
        return WatchResponse.newBuilder().setHeader(responses.header(revision)).setWatchId(watchId);
    }

    WatchResponse created(long watchId, long revision) {
        return response(watchId, revision).setCreated(true).build();
    }

    WatchResponse notCreated(String reason, long revision) {
        return response(-1, revision)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason)
                .build();
    }

    WatchResponse canceled(long watchId, long revision) {
        return response(watchId, revision).setCanceled(true).build();
    }

    WatchResponse compacted(long watchId, long compactedRevision) {
        return response(watchId, 0)
                .setCanceled(true)
                .setCompactRevision(compactedRevision)
                .build();
    }

    WatchResponse displaced(long watchId) {
        return response(watchId, 0)
                .setCanceled(true)
                .setCancelReason("althing: too many different watched ranges contain one key: watch a common prefix")
                .build();
    }

    WatchResponse progress(long watchId, long revision) {
        return response(watchId, revision).build();
    }

    /// Returns the events as one response. If the client allows fragments and the response would be
    /// too large, returns several fragments.
    List<WatchResponse> events(long watchId, PollResult.Events polled, boolean isFragmented) {
        List<WatchResponse> fragments = new ArrayList<>(1);
        WatchResponse.Builder fragment = response(watchId, polled.revision());
        int bytes = 0;
        for (KeyEvent event : polled.keyEvents()) {
            io.etcd.jetcd.api.Event encoded = events.of(event);
            int eventBytes = encoded.getSerializedSize();
            if (isFragmented && fragment.getEventsCount() > 0 && bytes + eventBytes >= fragmentBytes) {
                fragments.add(NewerFields.fragment(fragment));
                fragment = response(watchId, polled.revision());
                bytes = 0;
            }
            fragment.addEvents(encoded);
            bytes += eventBytes;
        }
        fragments.add(fragment.build());
        return fragments;
    }
}
