io.althing.feature.tasks.TasksFeature
