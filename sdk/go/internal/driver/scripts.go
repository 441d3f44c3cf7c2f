package main

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	althing "althing.io/sdk"
)

// scripts is a handle whose callback does what a text of the form ID.ENDING or ID.ENDING.GATE says.
type scripts struct {
	handle
	subject, folder string
}

type script struct{ id, ending, gate string }

func (s scripts) open(kind string, concurrency int) error {
	from := althing.Subscription{Topic: s.subject, Group: s.subject, Concurrency: concurrency}
	from.ProcessingTime = options.TTL
	switch kind {
	case "consume":
		s.start(func(ctx context.Context) error { return s.client.Consume(ctx, from, s.onMessage) })
	case "process":
		s.start(func(ctx context.Context) error { return s.client.Process(ctx, from, s.onStep) })
	case "participate":
		s.start(func(ctx context.Context) error { return s.client.Participate(ctx, s.subject, concurrency, s.onCall) })
	case "parse":
		config := althing.Config{Application: s.subject, Name: "settings", ClientID: s.subject, Folder: s.folder}
		view, err := althing.Follow(ctx, s.client, config, s.parse)
		if err != nil {
			return err
		}
		stops[s.name] = view.Close
	}
	return nil
}

func (s scripts) onMessage(_ context.Context, message althing.Message) error {
	return s.begin(string(message.Body), message.Attempt).finish()
}

func (s scripts) onStep(_ context.Context, message althing.Message, tx *althing.Tx) error {
	running := s.begin(string(message.Body), message.Attempt)
	if _, err := add(tx, s.subject+"/count/"+running.id, 1); err != nil {
		return err
	}
	return running.finish()
}

func (s scripts) onCall(_ context.Context, call althing.Call) ([]byte, error) {
	running := s.begin(call.Action, call.Attempt)
	if call.Attempt > 1 {
		running.ending = "return"
	}
	return nil, running.finish()
}

func (s scripts) parse(text string) (string, error) { return text, s.begin(text, 1).finish() }

func (s scripts) begin(text string, attempt int) script {
	s.event("begin", text, attempt)
	parts := strings.Split(text, ".")
	begun := script{id: parts[0], ending: parts[1]}
	if len(parts) > 2 {
		begun.gate = filepath.Join(s.folder, parts[2])
	}
	return begun
}

func (s script) finish() error {
	for s.gate != "" && !exists(s.gate) {
		time.Sleep(20 * time.Millisecond)
	}
	var missing *fs.PathError
	switch s.ending {
	case "return":
		return nil
	case "crash":
		os.Exit(1)
	case "panic":
		panic(s.id)
	case "nil-pointer":
		return missing.Err
	case "nil-error":
		return missing
	case "goexit":
		runtime.Goexit()
	}
	return errors.New(s.id)
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}
