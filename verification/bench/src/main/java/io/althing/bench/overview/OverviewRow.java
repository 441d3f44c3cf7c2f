package io.althing.bench.overview;

import io.althing.bench.turn.TurnFigures;

/// The measured figures of one row, for both Althing and the other system.
///
/// @param version the name and version of the other system
record OverviewRow(ComparedPair pair, String version, TurnFigures ours, TurnFigures theirs) {
    /// Returns Althing's cold rate divided by the other system's. The result is not finite if the
    /// other system has served nothing.
    double coldRatio() {
        return ours.cold().perSecond() / theirs.cold().perSecond();
    }

    double warmRatio() {
        return ours.warm().perSecond() / theirs.warm().perSecond();
    }
}
