package althing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"reflect"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	pb "althing.io/sdk/api/althingv1"
)

// Instance is one running copy of a service.
type Instance struct {
	Host string
	Port int
	// Weight is the instance's share of the calls, relative to other instances; by default 1.
	Weight int
	Tags   []string
	Labels map[string]string
}

// Address returns the host and the port, as for [net.Dial].
func (i Instance) Address() string { return net.JoinHostPort(i.Host, strconv.Itoa(i.Port)) }

// Registration is a registered instance. If it expires during an outage, the client registers it again.
type Registration struct {
	client   *Client
	instance *pb.Instance
	id       atomic.Pointer[pb.InstanceId]
	draining atomic.Bool
	stop     context.CancelFunc
	done     <-chan struct{}
}

// Register keeps an instance registered until the registration is closed. ctx limits only the first registration.
func (c *Client) Register(ctx context.Context, service string, instance Instance) (*Registration, error) {
	r := &Registration{client: c, instance: &pb.Instance{
		Id:      &pb.InstanceId{Name: instance.Address()},
		Service: service,
		Host:    instance.Host,
		Port:    int32(instance.Port),
		Weight:  new(int32(cmp.Or(instance.Weight, 1))),
		Tags:    slices.Clone(instance.Tags),
		Labels:  maps.Clone(instance.Labels),
	}}
	lease, err := r.register(ctx)
	if err != nil {
		return nil, err
	}
	ctx, r.stop = context.WithCancel(c.running)
	if r.done, err = c.spawn(func() { r.keepRegistered(ctx, lease) }); err != nil {
		return nil, err
	}
	return r, nil
}

// Drain asks subscribers to stop calling the instance. It reports whether all have confirmed within wait.
func (r *Registration) Drain(ctx context.Context, wait time.Duration) (confirmed bool, err error) {
	r.draining.Store(true)
	request := &pb.DrainInstanceRequest{Id: r.id.Load(), WaitMillis: wait.Milliseconds(), ByOwner: true}
	response, err := pb.NewServicesClient(r.client.writes().waiting(wait)).Drain(ctx, request)
	return response.GetConfirmed(), err
}

// Close deregisters the instance. If the cluster cannot be reached, the instance expires after the TTL.
func (r *Registration) Close() {
	r.stop()
	<-r.done
}

func (r *Registration) register(ctx context.Context) (*session, error) {
	// A lost lease is left to expire, because revoking it would cancel a drain that an operator has started.
	lease, err := r.client.openSession(ctx, false)
	if err != nil {
		return nil, err
	}
	request := &pb.RegisterInstanceRequest{Instance: r.instance, Lease: lease.id}
	if r.draining.Load() {
		request.State = pb.InstanceState_DRAINING
	}
	response, err := pb.NewServicesClient(r.client.writes()).Register(ctx, request)
	if err != nil {
		lease.end(ErrLockLost)
		return nil, err
	}
	r.id.Store(response.Id)
	return lease, nil
}

func (r *Registration) keepRegistered(ctx context.Context, lease *session) {
	for {
		if await(ctx, lease.done); ctx.Err() != nil {
			lease.end(nil)
			<-lease.done
			return
		}
		if next, err := r.register(ctx); err == nil {
			lease = next
		} else if ctx.Err() == nil && !errors.Is(err, ErrUnavailable) {
			r.client.options.Logger.Warn("cannot register again; retrying", "service", r.instance.Service, "error", err)
			sleep(ctx, time.Second)
		}
	}
}

// Service has the available instances of a service. If all disappear at once, the last ones stay, because they may
// still work.
type Service struct {
	View[[]Instance]
	name string
}

// Discover follows the instances of a service, and waits for the first list. ctx limits only that wait.
func (c *Client) Discover(ctx context.Context, name string) (*Service, error) {
	service := &Service{name: name}
	known := instances{}
	var revision int64
	var cluster uint64
	changes := &stream[pb.SubscribeResponse]{client: c, method: pb.Services_Subscribe_FullMethodName}
	changes.first = func() any {
		return &pb.SubscribeRequest{Service: name, KnownRevision: revision, KnownCluster: cluster}
	}
	changes.receive = func(conn *connection, response *pb.SubscribeResponse) error {
		if response.Cluster == 0 && !response.Complete && len(response.Instances)+len(response.Removed) == 0 {
			return nil
		}
		available := known.apply(response)
		if cluster == 0 || len(available) > 0 && !reflect.DeepEqual(available, service.Value()) {
			service.set(available)
		}
		revision, cluster = response.Revision, cmp.Or(response.Cluster, cluster)
		// A drain waits for this confirmation.
		conn.send(&pb.SubscribeRequest{ConfirmedRevision: revision})
		return nil
	}
	if err := service.start(ctx, c, changes.run); err != nil {
		return nil, err
	}
	return service, nil
}

// Pick returns a random instance by weight, or [ErrNotFound] if none has ever been available.
func (s *Service) Pick() (picked Instance, err error) {
	total := 0
	for _, each := range s.Value() {
		if total += each.Weight; rand.IntN(total) < each.Weight {
			picked = each
		}
	}
	if total == 0 {
		err = fmt.Errorf("%w: the service %s has no available instance", ErrNotFound, s.name)
	}
	return picked, err
}

// instances has all instances of a service, by their node and name.
type instances map[string]*pb.ServiceInstance

// apply records a change, and returns the available instances.
func (known instances) apply(change *pb.SubscribeResponse) (available []Instance) {
	keyOf := func(id *pb.InstanceId) string { return id.Node + "\x00" + id.Name }
	if change.Complete {
		clear(known)
	}
	for _, id := range change.Removed {
		delete(known, keyOf(id))
	}
	for _, each := range change.Instances {
		known[keyOf(each.Instance.Id)] = each
	}
	for _, key := range slices.Sorted(maps.Keys(known)) {
		each, wire := known[key], known[key].Instance
		weight := cmp.Or(wire.Weight, new(int32(1)))
		if each.Health == pb.InstanceHealth_WARNING {
			weight = cmp.Or(wire.WarningWeight, weight)
		}
		if each.State == pb.InstanceState_UP && each.Health != pb.InstanceHealth_CRITICAL && *weight > 0 {
			available = append(available, Instance{wire.Host, int(wire.Port), int(*weight), wire.Tags, wire.Labels})
		}
	}
	return available
}
