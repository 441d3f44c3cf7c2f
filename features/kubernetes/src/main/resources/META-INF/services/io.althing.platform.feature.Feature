io.althing.feature.kubernetes.KubernetesFeature
