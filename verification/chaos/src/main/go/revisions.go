package main

import (
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"
)

// etcd's model starts with an empty database at revision 1, so etcd's tests start a new cluster for each round. To
// keep one cluster, this codec of gRPC adds a constant to the revisions in all requests, and subtracts it from those
// in all responses. A cluster whose keys were all deleted then looks new.
type shiftingCodec struct {
	encoding.CodecV2
	offset atomic.Int64

	// The greatest revision in a response to Status, before it is shifted.
	statusRevision atomic.Int64
}

func registerShiftingCodec() *shiftingCodec {
	codec := &shiftingCodec{CodecV2: encoding.GetCodecV2(proto.Name)}
	encoding.RegisterCodecV2(codec)
	return codec
}

func (c *shiftingCodec) Marshal(message any) (mem.BufferSlice, error) {
	offset := c.offset.Load()
	shift(offset).request(message)
	// The client records the request, and may send it again.
	defer shift(-offset).request(message)
	return c.CodecV2.Marshal(message)
}

func (c *shiftingCodec) Unmarshal(data mem.BufferSlice, message any) error {
	err := c.CodecV2.Unmarshal(data, message)
	// A restarted member responds to Status while it catches up, and etcd only afterwards. The client that compacts
	// panics if that revision goes back. Only this one client calls Status, and the validator does not see the call.
	if status, ok := message.(*pb.StatusResponse); ok && status.Header != nil {
		status.Header.Revision = max(status.Header.Revision, c.statusRevision.Load())
		c.statusRevision.Store(status.Header.Revision)
	}
	shift(-c.offset.Load()).response(message)
	return err
}

type shift int64

// Zero and negative numbers are no revisions, and stay. Revisions of earlier rounds become 1, at which no key exists.
func (s shift) revision(revision *int64) {
	if *revision > 0 {
		*revision = max(1, *revision+int64(s))
	}
}

func (s shift) request(message any) {
	switch m := message.(type) {
	case *pb.RangeRequest:
		s.revision(&m.Revision)
	case *pb.CompactionRequest:
		s.revision(&m.Revision)
	case *pb.TxnRequest:
		for _, compare := range m.Compare {
			if target, ok := compare.TargetUnion.(*pb.Compare_ModRevision); ok {
				s.revision(&target.ModRevision)
			}
		}
	case *pb.WatchRequest:
		if create := m.GetCreateRequest(); create != nil {
			// Revision 1 has no events in a new cluster. Here it has the deletions of the previous round's keys.
			if create.StartRevision == 1 {
				create.StartRevision = 2
			}
			s.revision(&create.StartRevision)
		}
	}
}

func (s shift) response(message any) {
	if m, ok := message.(interface{ GetHeader() *pb.ResponseHeader }); ok && m.GetHeader() != nil {
		s.revision(&m.GetHeader().Revision)
	}
	switch m := message.(type) {
	case *pb.RangeResponse:
		s.pairs(m.GetKvs()...)
	case *pb.RangeStreamResponse:
		s.response(m.GetRangeResponse())
	case *pb.TxnResponse:
		for _, part := range m.Responses {
			s.response(part.GetResponseRange())
		}
	case *pb.WatchResponse:
		s.revision(&m.CompactRevision)
		for _, event := range m.Events {
			s.pairs(event.Kv, event.PrevKv)
		}
	}
}

func (s shift) pairs(pairs ...*mvccpb.KeyValue) {
	for _, pair := range pairs {
		if pair != nil {
			s.revision(&pair.CreateRevision)
			s.revision(&pair.ModRevision)
		}
	}
}
