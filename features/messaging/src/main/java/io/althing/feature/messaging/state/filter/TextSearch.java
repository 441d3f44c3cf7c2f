package io.althing.feature.messaging.state.filter;

/// Searches for one text in others, with the algorithm of Knuth, Morris and Pratt. Its time is
/// linear, whereas [String#contains] can take the product of both lengths.
final class TextSearch {
    private final String wanted;

    /// For each beginning of the wanted text, the length of its longest end that is also a
    /// beginning.
    private final int[] borders;

    /// @param wanted must not be empty
    TextSearch(String wanted) {
        this.wanted = wanted;
        this.borders = new int[wanted.length()];
        for (int i = 1; i < wanted.length(); i++) {
            borders[i] = advance(borders[i - 1], wanted.charAt(i));
        }
    }

    private int advance(int matched, char next) {
        int length = matched;
        while (length > 0 && wanted.charAt(length) != next) {
            length = borders[length - 1];
        }
        return wanted.charAt(length) == next ? length + 1 : length;
    }

    boolean isFoundIn(String text) {
        int matched = 0;
        for (int i = 0; i < text.length() && matched < wanted.length(); i++) {
            matched = advance(matched, text.charAt(i));
        }
        return matched == wanted.length();
    }
}
