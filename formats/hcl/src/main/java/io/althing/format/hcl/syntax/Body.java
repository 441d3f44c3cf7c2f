package io.althing.format.hcl.syntax;

import io.althing.format.hcl.Location;
import java.util.List;
import java.util.Optional;

/// The attributes and nested blocks of a file or block, each in the order of the source.
public record Body(List<Attribute> attributes, List<Block> blocks, Location at) {
    /// Returns the attribute with this name.
    public Optional<Attribute> attribute(String name) {
        return attributes.stream()
                .filter(attribute -> attribute.name().equals(name))
                .findFirst();
    }

    /// Returns the blocks of one type.
    public List<Block> blocks(String type) {
        return blocks.stream().filter(block -> block.type().equals(type)).toList();
    }
}
