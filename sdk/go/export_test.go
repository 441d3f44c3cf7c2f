package althing

import (
	"testing"
	"time"
)

// ShortenStops ends the contexts of running handlers soon after a stop has begun. Call it before creating a client.
func ShortenStops(t *testing.T) {
	usual := stopTimeout
	stopTimeout = 50 * time.Millisecond
	t.Cleanup(func() { stopTimeout = usual })
}
