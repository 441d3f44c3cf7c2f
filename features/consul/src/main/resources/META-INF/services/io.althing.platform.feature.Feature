io.althing.feature.consul.ConsulFeature
