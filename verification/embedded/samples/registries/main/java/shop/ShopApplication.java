package shop;

import org.springframework.boot.autoconfigure.SpringBootApplication;

/** An application that reads configuration from Apollo and Consul, and registers in ZooKeeper. */
@SpringBootApplication
public class ShopApplication {}
