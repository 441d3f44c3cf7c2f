package io.althing.feature.registry.state.datacenter;

import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.store.command.Command;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import java.util.List;

/// A request to [DatacentersModule], which only members send. The result is a
/// [io.althing.feature.registry.state.RegistryResponse]; it is refused with `CHANGED` if another
/// member has changed
/// the data centre since it was read.
public sealed interface DatacenterRequest {
    /// The change revision of the data centre that the sender has read; 0 if there was none.
    long ifRevision();

    /// Changes the copy, and notes what it has now.
    ///
    /// @param operations at most [RegistryRequest#OPERATIONS_MAX]
    record Update(Datacenter datacenter, long ifRevision, List<RegistryOperation> operations)
            implements DatacenterRequest {
        public Update {
            operations = List.copyOf(operations);
        }
    }

    /// Removes a data centre. Delete the nodes of its copy before: all at once would take long.
    record Forget(String name, long ifRevision) implements DatacenterRequest {}

    int UPDATE = 1;
    int FORGET = 2;

    /// The command that carries this request.
    default Command.ModuleRequest command() {
        var out = new ByteWriter(256);
        boolean takesSpace = false;
        switch (this) {
            case Update(var datacenter, var ifRevision, var operations) -> {
                out.writeByte(UPDATE).writeText(datacenter.name()).writeLong(ifRevision);
                DatacenterKeys.write(out, datacenter);
                var changes = new RegistryRequest(operations).command();
                out.writeBytes(changes.request());
                takesSpace = changes.takesSpace();
            }
            case Forget(var name, var ifRevision) ->
                out.writeByte(FORGET).writeText(name).writeLong(ifRevision);
        }
        return new Command.ModuleRequest(
                DatacentersModule.NUMBER, List.of(), takesSpace, Bytes.wrap(out.toByteArray()));
    }

    /// @throws IllegalArgumentException if this version does not know the request
    static DatacenterRequest decode(Command.ModuleRequest command) {
        var in = new ByteReader(command.request().array());
        int number = in.readByte();
        String name = in.readText();
        long ifRevision = in.readLong();
        DatacenterRequest request = switch (number) {
            case UPDATE ->
                new Update(
                        DatacenterKeys.read(name, in),
                        ifRevision,
                        RegistryRequest.decode(in.readBytes()).operations());
            case FORGET -> new Forget(name, ifRevision);
            default -> throw new IllegalArgumentException("unknown request to data centres: " + number);
        };
        in.requireEnd();
        return request;
    }
}
