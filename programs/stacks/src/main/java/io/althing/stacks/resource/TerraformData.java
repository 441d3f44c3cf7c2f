package io.althing.stacks.resource;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Refinement;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.json.JsonTrees;
import io.althing.stacks.provider.BlockSchema;
import io.althing.stacks.provider.Provider;
import io.althing.stacks.provider.ProviderSchema;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// The built-in provider, with its resource `terraform_data` and its data source
/// `terraform_remote_state`.
record TerraformData(RemoteStates states) implements Provider {
    private static final String TRIGGERS = "triggers_replace";
    private static final BlockSchema RESOURCE = new BlockSchema(
            0,
            Map.ofEntries(
                    Map.entry("id", BlockSchema.Field.of(Type.STRING, "", BlockSchema.Flag.COMPUTED)),
                    Map.entry("input", BlockSchema.Field.of(Type.DYNAMIC, "", BlockSchema.Flag.OPTIONAL)),
                    Map.entry("output", BlockSchema.Field.of(Type.DYNAMIC, "", BlockSchema.Flag.COMPUTED)),
                    Map.entry(TRIGGERS, BlockSchema.Field.of(Type.DYNAMIC, "", BlockSchema.Flag.OPTIONAL))),
            Map.of());
    private static final ProviderSchema SCHEMA = new ProviderSchema(
            new BlockSchema(0, Map.of(), Map.of()),
            Map.of("terraform_data", RESOURCE),
            Map.of("terraform_remote_state", RemoteStates.SCHEMA));

    @Override
    public ProviderSchema schema() {
        return SCHEMA;
    }

    @Override
    public void configure(Value configuration) {}

    @Override
    public void validateResource(String type, Value configuration) {}

    @Override
    public void validateDataSource(String type, Value configuration) {
        RemoteStates.validate(configuration);
    }

    @Override
    public Value upgradeState(String type, long version, String json) {
        ObjectNode stored = JsonTrees.asObject(HclJson.parse(json));
        // Drop null attributes, because newer versions of Terraform store attributes that this schema does not
        // have.
        stored.properties().removeIf(each -> each.getValue().isNull());
        return HclJson.decode(stored, RESOURCE.type());
    }

    @Override
    public Stored read(String type, Stored current) {
        return new Stored(current.value().unmarked());
    }

    @Override
    public Planned plan(String type, Stored prior, Value proposed, Value configuration) {
        Value before = prior.value().unmarked();
        Value after = proposed.unmarked();
        Value input = after.get("input");
        if (before.isNull()) {
            after = after.with("id", Value.unknown(Type.STRING, Refinement.NOT_NULL))
                    .with("output", input.isNull() ? Value.NULL : Value.unknown(input.type()));
        } else if (!before.get("input").equals(input)) {
            after = after.with("output", Value.unknown(input.type()));
        }
        return new Planned(new Stored(after), List.of(List.of(Value.of(TRIGGERS))), false);
    }

    @Override
    public Applied apply(String type, Value prior, Stored planned, Value configuration) {
        Value value = planned.value().unmarked();
        if (!value.isNull()) {
            value = value.get("output").isKnown() ? value : value.with("output", value.get("input"));
            value = value.get("id").isKnown()
                    ? value
                    : value.with("id", Value.of(UUID.randomUUID().toString()));
        }
        return new Applied(new Stored(value), List.of(), false);
    }

    @Override
    public Stored importResource(String type, String id) {
        return new Stored(Value.object(
                Map.of("id", Value.of(id), "input", Value.NULL, "output", Value.NULL, TRIGGERS, Value.NULL)));
    }

    @Override
    public Value readDataSource(String type, Value configuration) {
        return states.read(configuration);
    }
}
