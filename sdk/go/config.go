package althing

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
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
	// Folder is where to keep a local copy. Only its owner can read the copy, but secrets in it are not encrypted.
	Folder string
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
// If a later release cannot be parsed, or if the file is removed, the last value stays. The local copy provides the
// first value if the cluster has no usable release, or does not respond within 3 s.
func Follow[T any](ctx context.Context, c *Client, config Config, parse func(string) (T, error)) (*View[T], error) {
	name := &pb.ConfigNamespace{
		Organisation: cmp.Or(config.Organisation, "default"),
		Application:  config.Application,
		Environment:  cmp.Or(config.Environment, "default"),
		Cluster:      cmp.Or(config.Cluster, "default"),
		Name:         config.Name,
	}
	path := strings.Join([]string{name.Organisation, name.Application, name.Environment, name.Cluster, name.Name}, "/")
	f := &follower[T]{parse: parse, log: c.options.Logger.With("configuration", path)}
	if config.Folder != "" {
		f.copy = filepath.Join(config.Folder, url.QueryEscape(path)+".txt")
	}
	patience := min(attemptTimeout, c.options.Timeout/2)
	if deadline, limited := ctx.Deadline(); limited {
		patience = min(patience, time.Until(deadline)/2)
	}

	self := &pb.ConfigClient{Id: cmp.Or(config.ClientID, c.host), Zone: config.Zone, Labels: config.Labels}
	watched := &pb.WatchedConfig{Namespace: name}
	f.client, f.method = c, pb.Configs_Watch_FullMethodName
	f.first = func() any { return &pb.WatchConfigRequest{Client: self, Add: []*pb.WatchedConfig{watched}} }
	f.receive = func(_ *connection, response *pb.WatchConfigResponse) error {
		for _, each := range response.Configs {
			watched = &pb.WatchedConfig{Namespace: name, KnownVersion: each.Version, KnownRevision: each.Revision}
			if err := f.apply(each.File); err != nil {
				if !f.ensureValue() {
					return fmt.Errorf("the configuration %s: %w", path, err)
				}
				// The text of a parser's error can quote secrets.
				f.log.Error("there is no usable release, so the last value stays", "error", fmt.Sprintf("%T", err))
			}
		}
		return nil
	}
	if err := f.view.start(ctx, c, func(ctx context.Context) error { return f.follow(ctx, patience) }); err != nil {
		return nil, err
	}
	return &f.view, nil
}

type follower[T any] struct {
	stream[pb.WatchConfigResponse]
	view  View[T]
	parse func(string) (T, error)
	log   *slog.Logger
	// copy is the file of the local copy, or empty.
	copy string

	mutex sync.Mutex
	// text is the source of the view's value; nil until there is a value.
	text *string
}

func (f *follower[T]) follow(ctx context.Context, patience time.Duration) error {
	var fallback sync.WaitGroup
	defer fallback.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	fallback.Go(func() {
		if sleep(ctx, patience) {
			f.ensureValue()
		}
	})
	return f.run(ctx)
}

func (f *follower[T]) apply(file *pb.ConfigFile) error {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if file == nil {
		return fmt.Errorf("%w: publish a release", ErrNotFound)
	}
	if f.text != nil && *f.text == file.Text {
		return nil
	}
	value, err := f.parse(file.Text)
	if err != nil {
		return err
	}
	if f.copy != "" {
		if err := replaceFile(f.copy, file.Text); err != nil {
			f.log.Warn("cannot save the local copy", "error", err)
		}
	}
	f.text = &file.Text
	f.view.set(value)
	return nil
}

// ensureValue loads the local copy if the view has no value yet. It reports whether the view has a value now.
func (f *follower[T]) ensureValue() bool {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if f.text != nil || f.copy == "" {
		return f.text != nil
	}
	var value T
	saved, err := os.ReadFile(f.copy)
	if err == nil {
		value, err = f.parse(string(saved))
	}
	if err == nil {
		f.log.Warn("starting from the local copy", "file", f.copy)
		f.text = new(string(saved))
		f.started.Store(true)
		f.view.set(value)
	} else if !errors.Is(err, fs.ErrNotExist) {
		f.log.Warn("the local copy is not usable", "file", f.copy, "error", fmt.Sprintf("%T", err))
	}
	return err == nil
}

// replaceFile writes atomically, so that a crash leaves either the old or the new file.
func replaceFile(name, text string) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return err
	}
	temporary, err := os.CreateTemp(filepath.Dir(name), "")
	if err != nil {
		return err
	}
	defer os.Remove(temporary.Name())
	_, err = temporary.WriteString(text)
	if err = errors.Join(err, temporary.Sync(), temporary.Close()); err != nil {
		return err
	}
	return os.Rename(temporary.Name(), name)
}
