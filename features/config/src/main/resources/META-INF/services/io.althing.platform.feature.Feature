io.althing.feature.config.ConfigFeature
