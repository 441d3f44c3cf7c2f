io.althing.feature.registry.RegistryFeature
