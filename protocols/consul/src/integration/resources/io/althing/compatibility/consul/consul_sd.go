// Prints the targets that Prometheus scrapes for a service: consul_sd ADDRESS SERVICE
package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/prometheus/discovery"
	"github.com/prometheus/prometheus/discovery/consul"
	"github.com/prometheus/prometheus/discovery/targetgroup"
)

func main() {
	config := consul.DefaultSDConfig
	config.Server = os.Args[1]
	config.Services = []string{os.Args[2]}
	registry := prometheus.NewRegistry()
	discoverer, err := config.NewDiscoverer(discovery.DiscovererOptions{
		Logger:  slog.Default(),
		Metrics: config.NewDiscovererMetrics(registry, discovery.NewRefreshMetrics(registry)),
	})
	if err != nil {
		panic(err)
	}
	updates := make(chan []*targetgroup.Group)
	go discoverer.Run(context.Background(), updates)
	for groups := range updates {
		for _, group := range groups {
			fmt.Print("targets:")
			for _, target := range group.Targets {
				fmt.Print(" ", target["__address__"])
			}
			fmt.Println()
		}
	}
}
