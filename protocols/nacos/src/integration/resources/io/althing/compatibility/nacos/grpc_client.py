"""nacos-sdk-python 3.x, which logs in with HTTP and then uses gRPC. See NacosLanguagesTest for the steps."""
import asyncio
import os
import sys

from v2 import nacos

address, user, password, name = sys.argv[1:5]


async def main():
    grpc = nacos.GRPCConfig(grpc_timeout=30000)
    settings = (nacos.ClientConfigBuilder().server_address(address).namespace_id("shop").username(user)
                .password(password).log_dir(os.getcwd()).cache_dir(os.getcwd()).timeout_ms(30000).grpc_config(grpc)
                .build())
    config = await nacos.NacosConfigService.create_config_service(settings)
    naming = await nacos.NacosNamingService.create_naming_service(settings)
    assert await config.publish_config(nacos.ConfigParam(data_id=name, group="orders", content="a: 1"))
    assert await config.get_config(nacos.ConfigParam(data_id=name, group="orders")) == "a: 1"
    texts = asyncio.Queue()

    async def changed(tenant, group, data_id, content):
        await texts.put(content)

    await config.add_listener(name, "orders", changed)
    instance = dict(service_name=name, ip="10.0.0.1", port=80)
    assert await naming.register_instance(nacos.RegisterInstanceParam(**instance))
    print("registered", flush=True)

    while await texts.get() != "a: 新":
        pass
    assert await naming.deregister_instance(nacos.DeregisterInstanceParam(**instance))
    print("done", flush=True)
    os._exit(0)


asyncio.run(main())
