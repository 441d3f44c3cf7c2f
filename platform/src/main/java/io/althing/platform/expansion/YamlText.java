package io.althing.platform.expansion;

import io.althing.platform.program.ProgramException;
import io.althing.platform.scope.WorkScope;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.io.StringReader;

/// The reader through which a member passes a client's YAML to the parser. It rejects long `%TAG`
/// directives, which the parser would copy into every node before the caller could count their
/// size. The caller must still limit the number of nodes, their depth and the aliases. Each read
/// checks whether the current [WorkScope] was cancelled. Not thread-safe.
public final class YamlText extends StringReader {
    /// The parser copies the prefix of a `%TAG` directive into each node that uses its handle. With
    /// this limit, a copy is smaller than the node itself.
    @Limit(of = "line of a %TAG directive in YAML", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int TAG_LINE_MAX = 128;

    private static final String TAG = "%TAG";

    /// The characters after which a directive can begin: the line breaks of YAML 1.1 and 1.2, and
    /// the byte order mark.
    private static final String BEFORE_DIRECTIVE = "\n\r\u0085\u2028\u2029\uFEFF";

    /// @throws ProgramException if the text has a `%TAG` directive that is too long
    public YamlText(String text) {
        super(text);
        for (int at = text.indexOf(TAG); at >= 0; at = text.indexOf(TAG, at + 1)) {
            boolean isDirective = at == 0 || BEFORE_DIRECTIVE.indexOf(text.charAt(at - 1)) >= 0;
            if (isDirective && isLongLine(text, at)) {
                throw new ProgramException("the YAML has a %TAG directive of more than " + TAG_LINE_MAX
                        + " characters: shorten its prefix, or remove the directive");
            }
        }
    }

    private static boolean isLongLine(String text, int start) {
        int end = start + TAG_LINE_MAX + 1;
        return end <= text.length() && text.indexOf('\n', start, end) < 0 && text.indexOf('\r', start, end) < 0;
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        WorkScope.checkpoint();
        return super.read(buffer, offset, length);
    }
}
