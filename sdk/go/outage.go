package althing

import (
	"log/slog"
	"slices"
	"strings"
	"sync"
)

// outage logs once when all members have failed since the last response, and once when a member responds again.
type outage struct {
	log       *slog.Logger
	endpoints []string

	mutex sync.Mutex
	// causes has for each member why it has failed, or an empty text. It is nil after a response.
	causes   []string
	isLogged bool
}

func (o *outage) failed(member int32, cause string) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	if o.causes == nil {
		o.causes = make([]string, len(o.endpoints))
	}
	o.causes[member] = o.endpoints[member] + ": " + cause
	if !o.isLogged && !slices.Contains(o.causes, "") {
		o.isLogged = true
		o.log.Warn("the client cannot reach the cluster, and keeps trying", "causes", strings.Join(o.causes, "; "))
	}
}

func (o *outage) reached() {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	if o.isLogged {
		// A logger that shows the outage must also show its end, so both have the same level.
		o.log.Warn("the client has reached the cluster again")
	}
	o.causes, o.isLogged = nil, false
}
