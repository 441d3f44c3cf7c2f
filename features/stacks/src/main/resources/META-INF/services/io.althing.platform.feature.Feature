io.althing.feature.stacks.StacksFeature
