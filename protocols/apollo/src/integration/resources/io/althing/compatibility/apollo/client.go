// The module agollo. See ApolloLanguagesTest for the steps.
package main

import (
	"fmt"
	"os"
	"time"

	"CLIENT"
	"CLIENT/env/config"
)

func main() {
	client, err := agollo.StartWithConfig(func() (*config.AppConfig, error) {
		return &config.AppConfig{
			IP: os.Args[1], Secret: os.Args[2], AppID: "orders", Cluster: "default", NamespaceName: "application",
		}, nil
	})
	if err != nil {
		panic(err)
	}
	for range time.Tick(100 * time.Millisecond) {
		fmt.Println("timeout=" + client.GetConfig("application").GetValue("timeout"))
	}
}
