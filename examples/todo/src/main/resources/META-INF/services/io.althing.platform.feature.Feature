io.althing.example.todo.TodoFeature
