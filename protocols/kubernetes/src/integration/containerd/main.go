// Command containerd-defaults prints what containerd allows a container by default, as JSON.
// ContainerdDefaultsTest compares that with the containers of a node.
//
// The field "spec" is containerd's default OCI specification. The field "profiles" has the seccomp
// profile for each argument, which is a list of capabilities that are separated by commas.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"strings"

	"github.com/containerd/containerd/v2/contrib/seccomp"
	"github.com/containerd/containerd/v2/core/containers"
	"github.com/containerd/containerd/v2/pkg/namespaces"
	"github.com/containerd/containerd/v2/pkg/oci"
	"github.com/opencontainers/runtime-spec/specs-go"
)

func main() {
	ctx := namespaces.WithNamespace(context.Background(), "test")
	spec, err := oci.GenerateSpec(ctx, nil, &containers.Container{ID: "test"})
	if err != nil {
		log.Fatal(err)
	}
	profiles := map[string]*specs.LinuxSeccomp{}
	for _, capabilities := range os.Args[1:] {
		process := specs.Process{Capabilities: &specs.LinuxCapabilities{Bounding: strings.Split(capabilities, ",")}}
		profiles[capabilities] = seccomp.DefaultProfile(&specs.Spec{Process: &process})
	}
	if err := json.NewEncoder(os.Stdout).Encode(map[string]any{"spec": spec, "profiles": profiles}); err != nil {
		log.Fatal(err)
	}
}
