// nacos-sdk-go 2.x, which uses gRPC, and HTTP for logins and persistent instances. With other paths of the
// imports it is a program for 1.x, which uses HTTP only. See NacosLanguagesTest for the steps.
package main

import (
	"fmt"
	"net"
	"os"
	"strconv"

	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	host, portText, _ := net.SplitHostPort(os.Args[1])
	port := must(strconv.ParseUint(portText, 10, 16))
	name := os.Args[4]
	folder := must(os.Getwd())
	server := constant.ServerConfig{IpAddr: host, Port: port}
	client := constant.ClientConfig{NamespaceId: "shop", Username: os.Args[2], Password: os.Args[3],
		TimeoutMs: 30000, LogDir: folder, CacheDir: folder, NotLoadCacheAtStart: true}
	settings := map[string]interface{}{"serverConfigs": []constant.ServerConfig{server}, "clientConfig": client}
	config := must(clients.CreateConfigClient(settings))
	naming := must(clients.CreateNamingClient(settings))

	must(config.PublishConfig(vo.ConfigParam{DataId: name, Group: "orders", Content: "a: 1"}))
	if text := must(config.GetConfig(vo.ConfigParam{DataId: name, Group: "orders"})); text != "a: 1" {
		panic(text)
	}
	search := vo.SearchConfigParam{Search: "blur", DataId: name + "*", PageNo: 1, PageSize: 10}
	if page := must(config.SearchConfig(search)); page.TotalCount != 1 {
		panic(page)
	}
	texts := make(chan string, 10)
	changed := func(_, _, _, text string) { texts <- text }
	must(0, config.ListenConfig(vo.ConfigParam{DataId: name, Group: "orders", OnChange: changed}))

	instance := vo.RegisterInstanceParam{ServiceName: name + "-db", Ip: "10.0.0.1", Port: 80, Weight: 1,
		Enable: true, Healthy: true}
	must(naming.RegisterInstance(instance))
	found := must(naming.SelectAllInstances(vo.SelectAllInstancesParam{ServiceName: name + "-db"}))
	if len(found) != 1 || found[0].Ephemeral {
		panic(found)
	}
	must(naming.DeregisterInstance(vo.DeregisterInstanceParam{ServiceName: name + "-db", Ip: "10.0.0.1", Port: 80}))
	instance.ServiceName, instance.Ephemeral = name, true
	instance.Metadata = map[string]string{"preserved.heart.beat.interval": "500"}
	must(naming.RegisterInstance(instance))
	fmt.Println("registered")

	for <-texts != "a: 新" {
	}
	fmt.Println("done")
}
