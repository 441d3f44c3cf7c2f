io.althing.feature.keys.KeysFeature
