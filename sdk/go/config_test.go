package althing_test

import (
	"bytes"
	"context"
	"encoding/base64"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	althing "althing.io/sdk"
	pb "althing.io/sdk/api/althingv1"
)

func TestTheLocalCopyIsEncryptedAndSigned(t *testing.T) {
	client := connect(t)
	config := althing.Config{Application: "shop", Name: "secrets", Folder: t.TempDir(), Secret: "key"}
	check(os.WriteFile(copyOf(config, ".txt"), []byte("hunter1"), 0o600))
	release(client, "secrets", "hunter2")
	must(althing.Follow(t.Context(), client, config, identity)).Close()

	file := copyOf(config, ".config")
	saved := must(os.ReadFile(file))
	equal(t, len(must(os.ReadDir(config.Folder))), 1)
	equal(t, must(os.Stat(file)).Mode().Perm(), 0o600)
	equal(t, bytes.Contains(saved, []byte("hunter2")), false)

	release(client, "secrets", "unusable")
	startsFromCopy := func(config althing.Config) bool {
		view, err := althing.Follow(t.Context(), client, config, func(text string) (int, error) {
			return strconv.Atoi(strings.TrimPrefix(text, "hunter"))
		})
		if err == nil {
			view.Close()
		}
		return err == nil && view.Value() == 2
	}
	equal(t, startsFromCopy(config), true)
	otherSecret, otherName := config, config
	otherSecret.Secret, otherName.Name = "other", "other"
	check(os.WriteFile(copyOf(otherName, ".config"), saved, 0o600))
	equal(t, startsFromCopy(otherSecret) || startsFromCopy(otherName), false)
	saved[len(saved)-20] ^= 1
	for _, damaged := range [][]byte{saved, saved[:20], nil} {
		check(os.WriteFile(file, damaged, 0o600))
		equal(t, startsFromCopy(config), false)
	}
}

func TestACopyOfTheJavaSdkIsRead(t *testing.T) {
	config := althing.Config{Application: "shop", Name: "golden", Folder: t.TempDir(), Secret: "sésame"}
	saved := must(base64.StdEncoding.DecodeString(string(must(os.ReadFile("../suite/local-copy.base64")))))
	check(os.WriteFile(copyOf(config, ".config"), saved, 0o600))
	equal(t, must(althing.Follow(t.Context(), connect(t), config, identity)).Value(), "written by Java")
}

func TestAReleaseThatCannotBeParsedHaltsItsCanary(t *testing.T) {
	ctx, client := t.Context(), connect(t)
	release(client, "running", "1")
	view := must(althing.Follow(ctx, client, althing.Config{Application: "shop", Name: "running"}, strconv.Atoi))
	hasApplied := func() bool {
		reports := describe(client, "running").Reports
		return len(reports) == 1 && reports[0].Status == pb.ConfigStatus_APPLIED
	}
	equal(t, eventually(hasApplied), true)
	startCanary(client, "running", "hunter2")
	equal(t, eventually(func() bool { return describe(client, "running").Canaries[0].HaltReason != "" }), true)
	equal(t, view.Value(), 1)
	view.Close()
	equal(t, eventually(func() bool { return len(describe(client, "running").Reports) == 0 }), true)
}

func TestACanaryThatPreventsAStartHalts(t *testing.T) {
	client := connect(t)
	release(client, "starting", "1")
	startCanary(client, "starting", "hunter2")
	config := althing.Config{Application: "shop", Name: "starting"}
	is(t, errorOf(althing.Follow(t.Context(), client, config, strconv.Atoi)), strconv.ErrSyntax)
	reason := describe(client, "starting").Canaries[0].HaltReason
	equal(t, strings.Contains(reason, "NumError") && !strings.Contains(reason, "hunter2"), true)
}

func identity(text string) (string, error) { return text, nil }

func copyOf(config althing.Config, extension string) string {
	return filepath.Join(config.Folder, "default%2Fshop%2Fdefault%2Fdefault%2F"+config.Name+extension)
}

func startCanary(client *althing.Client, name, text string) {
	must(pb.NewConfigsClient(client.Conn()).StartCanary(context.Background(), &pb.StartCanaryRequest{
		Namespace:         &pb.ConfigNamespace{Application: "shop", Name: name},
		File:              &pb.ConfigFile{Format: pb.ConfigFormat_TEXT, Text: text},
		Rule:              &pb.CanaryRule{Percent: 100},
		HaltAfterFailures: 1,
	}))
}

func describe(client *althing.Client, name string) *pb.NamespaceDescription {
	request := &pb.DescribeNamespaceRequest{Namespace: &pb.ConfigNamespace{Application: "shop", Name: name}}
	return must(pb.NewConfigsClient(client.Conn()).Describe(context.Background(), request))
}
