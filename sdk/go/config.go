package althing

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"strings"
	"sync"
	"time"

	pb "althing.io/sdk/api/althingv1"
)

// Config names a configuration file, and describes the instance that follows it. Application and Name are required.
type Config struct {
	Application, Name string
	// These parts of the namespace's name default to "default".
	Organisation, Environment, Cluster string
	// Folder is where to keep a local copy, for a start without the cluster.
	Folder string
	// Secret encrypts and signs the local copy. Without a secret, only the file's permissions protect the copy.
	Secret string
	// ClientID is the name under which operators see this instance; by default the name of the host.
	ClientID string
	// A canary can select this instance by its Zone and its Labels.
	Zone   string
	Labels []string
}

// JSON is a parser for [Follow].
func JSON[T any](text string) (value T, err error) {
	err = json.Unmarshal([]byte(text), &value)
	return value, err
}

// Follow follows a configuration file, and waits for its first value. ctx limits only that wait.
//
// If parse fails or panics, the last value stays, and the cluster gets a report that can halt a canary. The error is
// logged, so it should not quote secrets. The last value also stays if the file is removed. The local copy provides
// the first value if the cluster has no usable release, or does not respond within 3 s.
func Follow[T any](ctx context.Context, c *Client, config Config, parse func(string) (T, error)) (*View[T], error) {
	name := &pb.ConfigNamespace{
		Organisation: cmp.Or(config.Organisation, "default"),
		Application:  config.Application,
		Environment:  cmp.Or(config.Environment, "default"),
		Cluster:      cmp.Or(config.Cluster, "default"),
		Name:         config.Name,
	}
	path := strings.Join([]string{name.Organisation, name.Application, name.Environment, name.Cluster, name.Name}, "/")
	f := &follower[T]{parse: parse, path: path, log: c.options.Logger.With("configuration", path)}
	if config.Folder != "" {
		f.copy = newLocalCopy(config.Folder, path, config.Secret)
	} else if config.Secret != "" {
		return nil, errors.New("althing: Secret protects the local copy: set Folder too")
	}
	f.patience = min(attemptTimeout, c.options.Timeout/2)
	if deadline, limited := ctx.Deadline(); limited {
		f.patience = min(f.patience, time.Until(deadline)/2)
	}
	self := &pb.ConfigClient{Id: cmp.Or(config.ClientID, c.host), Zone: config.Zone, Labels: config.Labels}
	f.client, f.method, f.reports = c, pb.Configs_Watch_FullMethodName, newReporter(c, self)
	if err := f.view.start(ctx, c, func(ctx context.Context) error { return f.follow(ctx, name) }); err != nil {
		return nil, err
	}
	return &f.view, nil
}

type follower[T any] struct {
	stream[pb.WatchConfigResponse]
	view    View[T]
	parse   func(string) (T, error)
	path    string
	log     *slog.Logger
	reports *reporter
	// patience is how long a start waits for the cluster.
	patience time.Duration

	mutex sync.Mutex
	// copy is nil if there is no folder.
	copy *localCopy
	// text is the source of the view's value; nil until there is a value.
	text *string
}

func (f *follower[T]) follow(ctx context.Context, name *pb.ConfigNamespace) error {
	var helpers sync.WaitGroup
	defer helpers.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	helpers.Go(func() { f.reports.run(ctx) })
	helpers.Go(func() {
		if sleep(ctx, f.patience) {
			f.ensureValue(ctx)
		}
	})

	watched := &pb.WatchedConfig{Namespace: name}
	f.first = func() any {
		return &pb.WatchConfigRequest{Client: f.reports.self, Add: []*pb.WatchedConfig{watched}, ReportsItself: true}
	}
	f.receive = func(_ *connection, response *pb.WatchConfigResponse) error {
		for _, each := range response.Configs {
			watched = &pb.WatchedConfig{Namespace: name, KnownVersion: each.Version, KnownRevision: each.Revision}
			err := f.apply(ctx, each)
			if err != nil && !f.ensureValue(ctx) {
				// The program is likely to exit now, and a canary that prevents a start must halt too.
				f.reports.awaitFirst(ctx, f.patience)
				return fmt.Errorf("the configuration %s: %w", f.path, err)
			}
			if err != nil && ctx.Err() == nil {
				f.log.Error("there is no usable release, so the last value stays", "error", err)
			}
		}
		return nil
	}
	return f.run(ctx)
}

func (f *follower[T]) apply(ctx context.Context, config *pb.ClientConfig) error {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if config.File == nil {
		return fmt.Errorf("%w: publish a release", ErrNotFound)
	}
	if f.text == nil || *f.text != config.File.Text {
		value, err := f.parsed(ctx, config)
		if err != nil {
			// The text of a parser's error can quote secrets, so it stays on this machine.
			f.reports.report(config, fmt.Sprintf("the parser has failed with %T", err))
			return err
		}
		if f.copy != nil {
			if err := f.copy.write(config); err != nil {
				f.log.Warn("cannot save the local copy", "error", err)
			}
		}
		f.text = &config.File.Text
		f.view.set(value)
	}
	f.reports.report(config, "")
	return nil
}

func (f *follower[T]) parsed(ctx context.Context, config *pb.ClientConfig) (T, error) {
	return isolated(ctx, func() (T, error) { return f.parse(config.GetFile().GetText()) })
}

// ensureValue loads the local copy if the view has no value yet. It reports whether the view has a value now.
func (f *follower[T]) ensureValue(ctx context.Context) bool {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if f.text != nil || f.copy == nil {
		return f.text != nil
	}
	var value T
	saved, err := f.copy.read()
	if err == nil {
		value, err = f.parsed(ctx, saved)
	}
	if err == nil {
		f.log.Warn("starting from the local copy", "file", f.copy.file)
		f.text = new(saved.GetFile().GetText())
		f.started.Store(true)
		f.view.set(value)
	} else if !errors.Is(err, fs.ErrNotExist) {
		f.log.Warn("the local copy is ignored", "file", f.copy.file, "error", err)
	}
	return err == nil
}
