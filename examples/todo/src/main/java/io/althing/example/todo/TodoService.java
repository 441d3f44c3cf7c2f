package io.althing.example.todo;

import static io.althing.platform.authentication.AuthenticationInterceptor.currentCaller;
import static io.althing.platform.grpc.UnaryResponses.respond;

import io.althing.example.todo.api.AddRequest;
import io.althing.example.todo.api.ItemId;
import io.althing.example.todo.api.Items;
import io.althing.example.todo.api.ListRequest;
import io.althing.example.todo.api.TodosGrpc;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.StreamObserver;

record TodoService(StateAccess<TodoState.Operation> state) implements TodosGrpc.AsyncService {
    @Override
    public void add(AddRequest request, StreamObserver<ItemId> call) {
        var add = new TodoState.Add(request.getText(), 1_000 * Integer.toUnsignedLong(request.getDueInSeconds()));
        respond(
                call,
                () -> state.write(currentCaller(), add, TodoState.Done.class)
                        .thenApply(done ->
                                ItemId.newBuilder().setId(done.revision()).build()));
    }

    @Override
    public void finish(ItemId request, StreamObserver<ItemId> call) {
        var finish = new TodoState.Finish(request.getId());
        respond(
                call,
                () -> state.write(currentCaller(), finish, TodoState.Done.class).thenApply(_ -> request));
    }

    @Override
    public void list(ListRequest request, StreamObserver<Items> call) {
        var permission = ReadPermission.of(TodoState.PERMISSION);
        respond(call, () -> state.read(currentCaller(), permission, keys -> items(keys, request.getPage())));
    }

    private static Items items(KeyspaceView keys, String token) {
        var page = TodoState.ITEMS.all().afterToken(keys, token).page(keys, 100, _ -> true);
        var items = Items.newBuilder().setNextPage(page.token());
        for (var row : page.rows()) {
            TodoState.Item item = row.value();
            items.addItemsBuilder().setId(row.key()).setText(item.text()).setIsOverdue(item.isOverdue());
        }
        return items.build();
    }
}
