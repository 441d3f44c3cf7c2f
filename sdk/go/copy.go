package althing

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	pb "althing.io/sdk/api/althingv1"
	"google.golang.org/protobuf/proto"
)

const (
	copyVersion    = 1
	copyHeadBytes  = 1 + 12
	copyIterations = 100_000
	copyKeyBytes   = 32
)

var errUnusableCopy = errors.New("it is damaged, or was written with another secret")

// localCopy is the file with the last accepted release, encrypted and authenticated with AES-256-GCM.
//
// The format is that of the Java SDK: a version byte, a salt, a nonce, and the encrypted message. The namespace's
// path is authenticated too, so that another namespace's file is rejected.
type localCopy struct {
	file, path, secret string
	// Deriving a key is slow, so all writes share one, with the salt in head.
	head    []byte
	writing cipher.AEAD
}

func newLocalCopy(folder, path, secret string) *localCopy {
	return &localCopy{file: filepath.Join(folder, url.QueryEscape(path)+".config"), path: path, secret: secret}
}

func (c *localCopy) read() (*pb.ClientConfig, error) {
	data, err := os.ReadFile(c.file)
	if err != nil {
		return nil, err
	}
	if len(data) < copyHeadBytes || data[0] != copyVersion {
		return nil, errUnusableCopy
	}
	reading, err := c.cipher(data[1:copyHeadBytes])
	if err != nil {
		return nil, err
	}
	plain, err := reading.Open(nil, nil, data[copyHeadBytes:], []byte(c.path))
	if err != nil {
		return nil, errUnusableCopy
	}
	config := &pb.ClientConfig{}
	return config, proto.Unmarshal(plain, config)
}

func (c *localCopy) write(config *pb.ClientConfig) error {
	plain, err := proto.Marshal(config)
	if err == nil && c.writing == nil {
		c.head = make([]byte, copyHeadBytes)
		c.head[0] = copyVersion
		rand.Read(c.head[1:])
		c.writing, err = c.cipher(c.head[1:])
	}
	if err == nil {
		err = replaceFile(c.file, c.writing.Seal(c.head, nil, plain, []byte(c.path)))
	}
	if err != nil {
		return err
	}
	// Version 1.1 has kept its copy in clear text.
	if err := os.Remove(strings.TrimSuffix(c.file, ".config") + ".txt"); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// cipher returns a cipher that puts a random nonce before the encrypted bytes.
func (c *localCopy) cipher(salt []byte) (cipher.AEAD, error) {
	key, err := pbkdf2.Key(sha256.New, "althing"+c.secret, salt, copyIterations, copyKeyBytes)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

// replaceFile writes atomically, so that a crash leaves either the old or the new file. Only its owner can read it.
func replaceFile(name string, data []byte) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return err
	}
	temporary, err := os.CreateTemp(filepath.Dir(name), "")
	if err != nil {
		return err
	}
	defer os.Remove(temporary.Name())
	_, err = temporary.Write(data)
	if err = errors.Join(err, temporary.Sync(), temporary.Close()); err != nil {
		return err
	}
	return os.Rename(temporary.Name(), name)
}
