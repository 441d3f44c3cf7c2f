package io.althing.chaos.load;

import io.althing.simulation.workload.WatchFilter;
import io.althing.store.watch.KeyEvent;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.stub.StreamObserver;
import java.util.List;

/// One watch on its own gRPC stream. The listener is called on the recorder's thread, and never
/// after the watch has ended.
final class WatchConnection implements StreamObserver<WatchResponse> {
    /// Receives the events of a watcher.
    interface Listener {
        /// Called when all events up to `revision` have been delivered. A progress notification has
        /// no events.
        void events(List<KeyEvent> keyEvents, long revision);

        /// Called when the watch was canceled because its next events are compacted. No revision
        /// after `revision` is compacted.
        void compacted(long revision);

        /// Called when the stream has ended, because the member is down or has closed it.
        void ended();
    }

    private final GrpcRequestRecorder recorder;
    private final Listener listener;
    private final StreamObserver<WatchRequest> requests;
    private boolean isOver;

    WatchConnection(
            GrpcRequestRecorder grpcRequestRecorder,
            int member,
            WatchFilter watchFilter,
            long from,
            Listener listener) {
        this.recorder = grpcRequestRecorder;
        this.listener = listener;
        this.requests =
                WatchGrpc.newStub(grpcRequestRecorder.member(member).channel()).watch(this);
        WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder()
                .setKey(EtcdConverter.from(watchFilter.range()))
                .setRangeEnd(EtcdConverter.end(watchFilter.range()))
                .setStartRevision(from)
                .setPrevKv(watchFilter.withPrevious());
        if (!watchFilter.wantsPuts()) {
            create.addFilters(WatchCreateRequest.FilterType.NOPUT);
        }
        if (!watchFilter.wantsDeletes()) {
            create.addFilters(WatchCreateRequest.FilterType.NODELETE);
        }
        requests.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
    }

    void askForProgress() {
        if (!isOver) {
            requests.onNext(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        }
    }

    /// Closes the watch. The listener receives no more events.
    void close() {
        if (!isOver) {
            isOver = true;
            requests.onCompleted();
        }
    }

    @Override
    public void onNext(WatchResponse response) {
        List<KeyEvent> keyEvents =
                response.getEventsList().stream().map(EtcdConverter::event).toList();
        recorder.execute(() -> received(response, keyEvents));
    }

    private void received(WatchResponse response, List<KeyEvent> keyEvents) {
        if (isOver || response.getCreated() && !response.getCanceled()) {
            return;
        }
        if (response.getCanceled()) {
            close();
            if (response.getCompactRevision() > 0) {
                listener.compacted(response.getCompactRevision());
            } else {
                listener.ended();
            }
        } else if (keyEvents.isEmpty()) {
            listener.events(keyEvents, response.getHeader().getRevision());
        } else {
            listener.events(keyEvents, keyEvents.getLast().pair().modRevision());
        }
    }

    @Override
    public void onError(Throwable error) {
        recorder.execute(this::end);
    }

    @Override
    public void onCompleted() {
        recorder.execute(this::end);
    }

    private void end() {
        if (!isOver) {
            isOver = true;
            listener.ended();
        }
    }
}
