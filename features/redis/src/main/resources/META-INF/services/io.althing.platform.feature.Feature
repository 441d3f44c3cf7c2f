io.althing.feature.redis.RedisFeature
