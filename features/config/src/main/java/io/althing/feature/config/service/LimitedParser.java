package io.althing.feature.config.service;

import io.althing.platform.expansion.YamlText;
import io.althing.platform.program.ProgramException;
import io.althing.store.data.Limit;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/// A YAML parser that limits the number and depth of nodes while the tree is being built. Checking
/// afterwards would be too late: one character of the text can become a node of hundreds of bytes,
/// so the tree of one file could fill the heap.
final class LimitedParser implements Parser {
    @Limit(
            of = "keys and values of YAML that is checked, and of YAML or JSON that is flattened",
            per = Limit.Per.REQUEST)
    private static final int NODES_MAX = 150_000;

    private final Parser parser;
    private int nodes;
    private int depth;

    private LimitedParser(Parser parser) {
        this.parser = parser;
    }

    /// Returns a composer for the documents in a text. It throws a [ProgramException] when a limit
    /// is exceeded.
    static Composer composer(String text, LoadSettings settings) {
        var reader = new StreamReader(settings, new YamlText(text));
        return new Composer(settings, new LimitedParser(new ParserImpl(settings, reader)));
    }

    @Override
    public Event next() {
        Event event = parser.next();
        if (event instanceof NodeEvent && ++nodes > NODES_MAX) {
            throw new ProgramException(
                    "the file has more than " + NODES_MAX + " keys and values: divide it into several namespaces");
        }
        if (event instanceof NodeEvent && depth > Documents.DEPTH_MAX) {
            throw Documents.tooDeep();
        }
        depth += event instanceof CollectionStartEvent ? 1 : event instanceof CollectionEndEvent ? -1 : 0;
        return event;
    }

    @Override
    public boolean hasNext() {
        return parser.hasNext();
    }

    @Override
    public boolean checkEvent(Event.ID kind) {
        return parser.checkEvent(kind);
    }

    @Override
    public Event peekEvent() {
        return parser.peekEvent();
    }
}
