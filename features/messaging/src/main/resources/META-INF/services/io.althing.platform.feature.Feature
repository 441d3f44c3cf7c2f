io.althing.feature.messaging.MessagingFeature
