package shop;

import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;

/** An application that knows nothing of Althing. */
@SpringBootApplication
public class ShopApplication {
    @Bean
    RedisLockRegistry locks(RedisConnectionFactory redis) {
        return new RedisLockRegistry(redis, "locks");
    }
}
