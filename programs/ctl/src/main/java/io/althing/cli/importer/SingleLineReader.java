package io.althing.cli.importer;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;

/// A reader that returns at most one line per call. It keeps a parser that reads ahead from passing
/// the current line, so that error messages can name that line.
final class SingleLineReader extends Reader {
    private final BufferedReader in;
    private long line = 1;
    private boolean isLineOver;
    private boolean isHeld;

    SingleLineReader(Reader in) {
        this.in = new BufferedReader(in);
    }

    /// Returns the number of the last line read, starting at 1.
    long line() {
        return line;
    }

    /// Sets whether reading is suspended. While it is, the input appears to have ended.
    void hold(boolean isHeldNow) {
        isHeld = isHeldNow;
    }

    /// Skips white space, and returns whether there is more text.
    boolean hasMore() throws IOException {
        while (true) {
            in.mark(1);
            int next = in.read();
            if (next < 0) {
                return false;
            }
            if (!Character.isWhitespace(next)) {
                in.reset();
                return true;
            }
            in.reset();
            take();
        }
    }

    private int take() throws IOException {
        int next = in.read();
        if (next >= 0) {
            line += isLineOver ? 1 : 0;
            isLineOver = next == '\n';
        }
        return next;
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        int count = 0;
        while (!isHeld && count < length) {
            int next = take();
            if (next < 0) {
                break;
            }
            target[offset + count++] = (char) next;
            if (isLineOver) {
                break;
            }
        }
        return count == 0 ? -1 : count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
